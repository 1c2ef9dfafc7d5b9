/**
 * The one set of Go settings for tests and tools. Flags are part of the key of Go's build cache, so each other set
 * would compile the standard library and all dependencies again. Every test worker has these in its environment.
 */
export const GO_SETTINGS = {
  GOFLAGS: [
    // Copies of a project in different directories share their cache entries.
    '-trimpath', '-buildvcs=false',
    // Only a debugger reads DWARF. Stack traces keep their files and lines.
    '-gcflags=all=-dwarf=false', '-ldflags=-w',
    // `go test` would analyse every dependency. The tests call `go vet` where they want it.
    '-vet=off',
  ].join(' '),
  GOTOOLCHAIN: 'local',
  GOWORK: 'off',
} as const;
