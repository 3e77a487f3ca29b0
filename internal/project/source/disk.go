package source

import (
	"fmt"
	"io/fs"
	"os"
)

// A Disk is a Tree of a directory that does not change while in use. It omits .git, sockets and devices.
type Disk struct {
	root  *os.Root
	files []File
}

// NewDisk lists a directory without following links. The caller closes root.
func NewDisk(root *os.Root) (*Disk, error) {
	d := &Disk{root: root}
	if err := fs.WalkDir(root.FS(), ".", d.list); err != nil {
		return nil, fmt.Errorf("list the source directory: %w", err)
	}
	return d, nil
}

func (d *Disk) list(path string, e fs.DirEntry, err error) error {
	switch {
	case err != nil:
		return err
	case path == ".":
		return nil
	case e.Name() == ".git" && e.IsDir():
		return fs.SkipDir
	case e.Name() == ".git":
		return nil
	}
	info, err := e.Info()
	if err != nil {
		return err
	}
	switch mode := info.Mode(); {
	case mode.IsDir():
		d.files = append(d.files, File{Path: path, Mode: ModeDir})
	case mode.IsRegular(), mode&fs.ModeSymlink != 0:
		d.files = append(d.files, File{Path: path, Mode: modeOf(mode)})
	}
	return nil
}

// Files lists the entries. Every directory has an entry.
func (d *Disk) Files() []File { return d.files }

// ReadFile returns the content of a file, or the text of a symbolic link.
func (d *Disk) ReadFile(path string) ([]byte, error) {
	info, err := d.root.Lstat(path)
	if err != nil {
		return nil, err
	}
	if info.Mode()&fs.ModeSymlink != 0 {
		text, err := d.root.Readlink(path)
		return []byte(text), err
	}
	return d.root.ReadFile(path)
}
