package main

import cutcheck "cutcheck/adapters/go-kit"

const (
	maxWrappedKeySize = 4096
	maxWriters        = 8192
)

// namedWriter is a writer as a request names it.
type namedWriter = cutcheck.WriterRegistryEntry

// validateRequest is 6E-1/admin-requests. After it, no field that must not be 0 is nil.
func validateRequest(rpc string, request adminRequest) error {
	switch rpc {
	case "BootstrapEncryption":
		return firstFault(
			validateKeyID(request.StorageDekID), validateKeyID(request.RaftDekID),
			faultIf(cutcheck.OrZero(request.StorageDekID) == cutcheck.OrZero(request.RaftDekID), errKeyIDsEqual),
			validateWrappedKey(request.WrappedStorageDek), validateWrappedKey(request.WrappedRaftDek),
			validateWriterBatch(request.WriterBatch),
		)
	case "RotateDEK":
		p := cutcheck.OrZero(request.Purpose)
		return firstFault(
			faultIf(p != cutcheck.PurposeStorage && p != cutcheck.PurposeRaft, errPurposeUnknown),
			validateKeyID(request.NewDekID), validateWrappedKey(request.WrappedNewDek),
			validateEpoch(request.ProposerLocalEpoch), validateNodeID(request.ProposerNodeID),
		)
	case "RegisterEncryptionWriter":
		if err := firstFault(validateKeyID(request.DekID), faultIf(len(request.Writers) != 1, errWritersCount)); err != nil {
			return err
		}
		return firstFault(validateEpoch(request.Writers[0].LocalEpoch), validateNodeID(request.Writers[0].FullNodeID))
	case "ResyncSidecar":
		return validateNodeID(request.CallerFullNodeID)
	}
	return firstFault(validateNodeID(request.ProposerNodeID), validateEpoch(request.ProposerLocalEpoch))
}

func validateWriterBatch(batch []namedWriter) error {
	if len(batch) == 0 || len(batch) > maxWriters {
		return errWritersCount
	}
	owners := map[uint16]cutcheck.U64{}
	for _, w := range batch {
		id := cutcheck.OrZero(w.FullNodeID)
		owner, isTaken := owners[uint16(id)]
		err := firstFault(
			validateNodeID(w.FullNodeID), validateEpoch(w.LocalEpoch),
			faultIf(owner == id, errWriterTwice), faultIf(isTaken, errNodeIDCollision),
		)
		if err != nil {
			return err
		}
		owners[uint16(id)] = id
	}
	return nil
}

func validateKeyID(id *uint32) error { return faultIf(cutcheck.OrZero(id) == 0, errKeyReserved) }

func validateNodeID(id *cutcheck.U64) error {
	return faultIf(cutcheck.OrZero(id) == 0, errProposerAbsent)
}

func validateEpoch(epoch *uint32) error {
	return faultIf(cutcheck.OrZero(epoch) > lastEpoch, errEpochOutOfRange)
}

func validateWrappedKey(key []byte) error {
	return faultIf(len(key) == 0 || len(key) > maxWrappedKeySize, errWrappedKeySize)
}

func faultIf(isInvalid bool, fault error) error {
	if isInvalid {
		return fault
	}
	return nil
}

func firstFault(faults ...error) error {
	for _, fault := range faults {
		if fault != nil {
			return fault
		}
	}
	return nil
}

func proposerIn(request adminRequest) namedWriter {
	return namedWriter{FullNodeID: request.ProposerNodeID, LocalEpoch: request.ProposerLocalEpoch}
}

func writerUnder(key uint32, w namedWriter) cutcheck.Writer {
	return cutcheck.Writer{Key: key, Node: uint64(*w.FullNodeID), Epoch: uint16(cutcheck.OrZero(w.LocalEpoch))}
}
