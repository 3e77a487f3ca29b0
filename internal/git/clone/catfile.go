package clone

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
)

// A CatFile reads the clone's objects through "git cat-file --batch". It covers the layouts that go-git cannot read, such
// as the packs of "git maintenance", version 1 indexes and a repack during the run.
//
// Git runs in the private repository with only the clone's object directory attached, so the clone's configuration,
// replacement refs and promisor remotes have no effect. A CatFile is not safe for concurrent use.
type CatFile struct {
	gitDir, objectDir string
	environ           []string

	cmd *exec.Cmd // nil until the first read
	in  io.WriteCloser
	out *bufio.Reader
}

// CatFile returns a reader of the clone's objects that runs Git in gitDir, a private bare repository. The caller must close it.
func (c *Clone) CatFile(gitDir string) *CatFile {
	return &CatFile{gitDir: gitDir, objectDir: filepath.Join(c.commonDir, "objects"), environ: c.environ}
}

// Read returns an object, and restarts Git once if the request fails. It returns plumbing.ErrObjectNotFound for a missing
// object, and exec.ErrNotFound if Git is not installed.
func (c *CatFile) Read(id plumbing.Hash) (plumbing.EncodedObject, error) {
	obj, err := c.request(id)
	if err != nil && !errors.Is(err, plumbing.ErrObjectNotFound) {
		c.Close() // Ctrl+C in a terminal also ends Git, while the cancelled run still has results to publish
		obj, err = c.request(id)
	}
	return obj, err
}

func (c *CatFile) request(id plumbing.Hash) (plumbing.EncodedObject, error) {
	if err := c.start(); err != nil {
		return nil, err
	}
	if _, err := fmt.Fprintln(c.in, id); err != nil {
		return nil, err
	}
	header, err := c.out.ReadString('\n')
	if err != nil {
		return nil, err
	}
	if strings.HasSuffix(header, " missing\n") {
		return nil, plumbing.ErrObjectNotFound
	}
	var typeName string
	var size int64
	if _, err := fmt.Sscanf(header, id.String()+" %s %d", &typeName, &size); err != nil {
		return nil, err
	}
	kind, err := plumbing.ParseObjectType(typeName)
	if err != nil {
		return nil, err
	}
	obj := &plumbing.MemoryObject{}
	obj.SetType(kind)
	if _, err := io.CopyN(obj, c.out, size); err != nil {
		return nil, err
	}
	_, err = c.out.Discard(len("\n"))
	return obj, err
}

// start starts Git unless it is running.
func (c *CatFile) start() (err error) {
	if c.cmd != nil {
		return nil
	}
	cmd := exec.Command("git", "cat-file", "--batch")
	cmd.Env = c.environ
	cmd.Env = append(gitEnvironment(cmd.Environ(), ""), "GIT_DIR="+c.gitDir, "GIT_OBJECT_DIRECTORY="+c.objectDir)
	if c.in, err = cmd.StdinPipe(); err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	c.cmd = cmd
	c.out = bufio.NewReader(out)
	return nil
}

// Close stops Git. It only reads, so its exit status does not matter.
func (c *CatFile) Close() {
	if c.cmd != nil {
		_ = c.in.Close()
		_ = c.cmd.Process.Kill()
		_ = c.cmd.Wait()
		c.cmd = nil
	}
}
