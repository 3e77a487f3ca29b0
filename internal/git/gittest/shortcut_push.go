package gittest

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/storage/memory"
)

const lockSuffix = ".lock"

// pushToDirectory applies a push to a bare repository, under the same locks as Git. If Git might refuse the push, it changes
// nothing and returns errNeedsGit.
func pushToDirectory(dir string, request *packp.ReferenceUpdateRequest) (*packp.ReportStatus, error) {
	pushed, err := unpack(request)
	if err != nil {
		return nil, err
	}
	for _, command := range request.Commands {
		if !isAcceptable(dir, pushed, command) {
			return nil, errNeedsGit
		}
	}
	if !lockRefs(dir, request.Commands) {
		return nil, errNeedsGit
	}
	for _, o := range pushed.Objects {
		if err := addLoose(dir, o); err != nil {
			return nil, err
		}
	}
	report := &packp.ReportStatus{UnpackStatus: "ok"}
	for _, command := range request.Commands {
		if err := commitRef(dir, command); err != nil {
			return nil, err
		}
		report.CommandStatuses = append(report.CommandStatuses, &packp.CommandStatus{ReferenceName: command.Name, Status: "ok"})
	}
	return report, nil
}

// unpack returns the objects of a push. The request's pack can be read again afterwards.
func unpack(request *packp.ReferenceUpdateRequest) (*memory.Storage, error) {
	objects := memory.NewStorage()
	if request.Packfile == nil {
		return objects, nil
	}
	pack, err := io.ReadAll(request.Packfile)
	if err != nil {
		return nil, err
	}
	request.Packfile = io.NopCloser(bytes.NewReader(pack))
	if packfile.UpdateObjectStorage(objects, bytes.NewReader(pack)) != nil {
		return nil, errNeedsGit
	}
	return objects, nil
}

// isAcceptable reports whether Git accepts a command, provided that its ref has not moved. It refuses to delete the default branch.
func isAcceptable(dir string, pushed *memory.Storage, command *packp.Command) bool {
	if command.New.IsZero() {
		return !command.Old.IsZero() && readLine(dir, "HEAD") != "ref: "+command.Name.String()
	}
	return isConnected(dir, pushed, command.New)
}

// isConnected reports whether an object, and all that it refers to, are in the push or are loose objects of the repository.
func isConnected(dir string, pushed *memory.Storage, id plumbing.Hash) bool {
	o, err := object.GetObject(pushed, id)
	if err != nil {
		_, err := os.Stat(loosePath(dir, id))
		return err == nil
	}
	for _, link := range linksOf(o) {
		if !isConnected(dir, pushed, link) {
			return false
		}
	}
	return true
}

// linksOf returns the objects that a commit or a tree refers to.
func linksOf(o object.Object) []plumbing.Hash {
	var links []plumbing.Hash
	switch o := o.(type) {
	case *object.Commit:
		links = append([]plumbing.Hash{o.TreeHash}, o.ParentHashes...)
	case *object.Tree:
		for _, entry := range o.Entries {
			links = append(links, entry.Hash)
		}
	}
	return links
}

// lockRefs locks the refs of all commands, or of none.
func lockRefs(dir string, commands []*packp.Command) bool {
	for i, command := range commands {
		if lockRef(dir, command) {
			continue
		}
		for _, locked := range commands[:i] {
			_ = os.Remove(filepath.Join(dir, locked.Name.String()) + lockSuffix)
		}
		return false
	}
	return true
}

// lockRef writes a ref's new value to its lock file. It fails if the ref is locked or has moved.
func lockRef(dir string, command *packp.Command) bool {
	ref := filepath.Join(dir, command.Name.String())
	if command.Name.Validate() != nil || os.MkdirAll(filepath.Dir(ref), 0o755) != nil {
		return false
	}
	lock, err := os.OpenFile(ref+lockSuffix, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return false
	}
	_, err = lock.WriteString(command.New.String() + "\n")
	if errors.Join(err, lock.Close()) == nil && isAt(ref, command.Old) {
		return true
	}
	_ = os.Remove(lock.Name())
	return false
}

// commitRef moves or deletes a locked ref, and releases its lock.
func commitRef(dir string, command *packp.Command) error {
	ref := filepath.Join(dir, command.Name.String())
	if command.New.IsZero() {
		return errors.Join(os.Remove(ref), os.Remove(ref+lockSuffix))
	}
	return os.Rename(ref+lockSuffix, ref)
}

// isAt reports whether the file of a ref has the ID. The zero ID stands for a missing ref.
func isAt(ref string, id plumbing.Hash) bool {
	value, err := os.ReadFile(ref)
	if id.IsZero() {
		return errors.Is(err, os.ErrNotExist)
	}
	return string(value) == id.String()+"\n"
}

// addLoose stores an object so that a concurrent reader never sees a part of it.
func addLoose(dir string, o plumbing.EncodedObject) error {
	path := loosePath(dir, o.Hash())
	temporary := filepath.Join(filepath.Dir(path), "tmp_obj_"+rand.Text())
	if err := writeLoose(temporary, o); err != nil {
		return err
	}
	return os.Rename(temporary, path)
}
