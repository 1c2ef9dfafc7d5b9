package main

import (
	"encoding/json"
	"fmt"

	"example.com/badger/cutcheck"
)

// logKey pads the index, so that keys sort in log order.
func logKey(index uint64) string { return fmt.Sprintf("%s%020d", logPrefix, index) }

// OnAppend replaces the log from the first entry on, in one transaction.
func (s *store) OnAppend(entries []cutcheck.Entry) error {
	return s.db.Update(func(txn *transaction) error {
		if err := deleteFrom(txn, logPrefix, logKey(entries[0].Index)); err != nil {
			return err
		}
		for _, entry := range entries {
			value, err := json.Marshal(entry)
			if err != nil {
				return err
			}
			if err := txn.Set([]byte(logKey(entry.Index)), value); err != nil {
				return err
			}
		}
		return nil
	})
}

// ReadLog lets the suite check that no entry is lost in a crash.
func (s *store) ReadLog() ([]cutcheck.Entry, error) {
	txn := s.db.NewTransaction(false)
	defer txn.Discard()
	var entries []cutcheck.Entry
	err := scan(txn, logPrefix, func(_ string, value []byte) error {
		var entry cutcheck.Entry
		if err := json.Unmarshal(value, &entry); err != nil {
			return err
		}
		entries = append(entries, entry)
		return nil
	})
	return entries, err
}
