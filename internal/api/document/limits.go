package document

import "fmt"

// MaxSize is how many bytes a document may have. The largest that have a use, Receipts with big outputs, stay far below it.
const MaxSize = 32 << 20

// CheckSize refuses a document that is larger than MaxSize, so that nobody need read it to learn so.
func CheckSize(file string, size int64) error {
	if size <= MaxSize {
		return nil
	}
	return &Error{File: file, Message: fmt.Sprintf("has %d MiB; a document may have %d", size>>20, MaxSize>>20),
		Fix: "is it a document at all? Otherwise cut it into several"}
}
