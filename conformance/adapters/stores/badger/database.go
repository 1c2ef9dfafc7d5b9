package main

import (
	"errors"
	"strings"
	"time"
)

// openOrRotate opens the database. If the key does not fit, it first rotates the master key.
func openOrRotate(directory string, key, previousKey []byte) (*database, error) {
	db, err := open(directory, key)
	// Badger does not always wrap its errors so that errors.Is finds them.
	if err == nil || !strings.Contains(err.Error(), errKeyMismatch.Error()) {
		return db, err
	}
	if err := rotateMasterKey(directory, previousKey, key); err != nil {
		return nil, err
	}
	return open(directory, key)
}

// rotateMasterKey encrypts the data keys under another master key, as the command `badger rotate` does.
// The database must be closed. An empty key stands for no encryption.
func rotateMasterKey(directory string, from, to []byte) error {
	registry, err := openKeyRegistry(keyRegistryOptions{Dir: directory, ReadOnly: true, EncryptionKey: from})
	if err != nil {
		return err
	}
	return writeKeyRegistry(registry, keyRegistryOptions{Dir: directory, EncryptionKey: to})
}

func open(directory string, key []byte) (*database, error) {
	o := versionOptions(directory)
	o.Logger = nil
	o.EncryptionKey = key
	// The adapter declares Syncs, so a transaction must be durable when it returns.
	o.SyncWrites = true
	// Each new file gets a new data key.
	o.EncryptionKeyRotationDuration = time.Nanosecond
	// The suite cannot search compressed files for plaintext.
	o.Compression = noCompression
	// Background compaction runs on real timers, so two runs would differ. RotateKey compacts instead.
	// Writes must then never wait for a compactor.
	o.NumCompactors = 0
	o.NumLevelZeroTablesStall = 1000
	// Long values go to the value log, and short ones stay in the LSM tree. 1 MiB is the smallest file size.
	o.ValueThreshold = 1024
	o.ValueLogFileSize = 1 << 20
	return openDatabase(o)
}

// get returns a copy of the value.
func get(txn *transaction, key string) (value []byte, found bool, err error) {
	item, err := txn.Get([]byte(key))
	if errors.Is(err, errKeyNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	value, err = item.ValueCopy(nil)
	return value, true, err
}

// scan visits the keys with the prefix, in order.
func scan(txn *transaction, prefix string, visit func(key string, value []byte) error) error {
	iterator := txn.NewIterator(iteratorOptions{Prefix: []byte(prefix)})
	defer iterator.Close()
	for iterator.Rewind(); iterator.Valid(); iterator.Next() {
		value, err := iterator.Item().ValueCopy(nil)
		if err != nil {
			return err
		}
		if err := visit(string(iterator.Item().Key()), value); err != nil {
			return err
		}
	}
	return nil
}

// deleteFrom deletes the keys with the prefix that are not below first.
func deleteFrom(txn *transaction, prefix, first string) error {
	iterator := txn.NewIterator(iteratorOptions{Prefix: []byte(prefix)})
	defer iterator.Close()
	for iterator.Seek([]byte(first)); iterator.Valid(); iterator.Next() {
		if err := txn.Delete(iterator.Item().KeyCopy(nil)); err != nil {
			return err
		}
	}
	return nil
}
