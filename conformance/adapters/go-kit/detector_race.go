//go:build race

package cutcheck

func init() { hasRaceDetector = true }
