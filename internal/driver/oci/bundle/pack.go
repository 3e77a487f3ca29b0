package bundle

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// Pack writes a reproducible archive of a directory, including empty directories. It refuses links and special files.
func Pack(ctx context.Context, w io.Writer, dir *os.Root) error {
	compressed, err := gzip.NewWriterLevel(w, gzip.BestCompression)
	if err != nil {
		return err
	}
	archive := tar.NewWriter(compressed)
	// WalkDir sorts each directory by name, so the entries are always in the same order.
	err = fs.WalkDir(dir.FS(), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case path == ".":
			return nil
		case entry.Name() == ".git" && entry.Type().IsRegular(): // a build may copy the .git file of a submodule
			return nil
		case !utf8.ValidString(path):
			return fmt.Errorf("the name %q is not UTF-8", path)
		case !entry.IsDir() && !entry.Type().IsRegular():
			return fmt.Errorf("%s is neither a file nor a directory, but %s", path, wording.FileType(entry.Type()))
		}
		return packEntry(archive, dir, path, entry.IsDir())
	})
	if err != nil {
		return err
	}
	if err := archive.Close(); err != nil {
		return err
	}
	return compressed.Close()
}

// packEntry adds a file or a directory to the archive, with a fixed time and normalized permissions.
func packEntry(archive *tar.Writer, dir *os.Root, path string, isDir bool) error {
	header := &tar.Header{Name: path, Mode: 0o644, ModTime: time.Unix(0, 0), Typeflag: tar.TypeReg}
	if isDir {
		header.Name = path + "/"
		header.Mode = 0o755
		header.Typeflag = tar.TypeDir
		return archive.WriteHeader(header)
	}
	f, err := dir.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	header.Size = info.Size()
	if info.Mode()&0o111 != 0 {
		header.Mode = 0o755
	}
	if err := archive.WriteHeader(header); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if _, err := io.Copy(archive, f); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
