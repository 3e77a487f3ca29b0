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
	// The walk goes by name within each directory, which is the order of the lists of path components.
	err = fs.WalkDir(dir.FS(), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case path == ".", entry.Name() == ".git" && entry.Type().IsRegular(): // a build may copy a submodule's
			return nil
		case !utf8.ValidString(path):
			return fmt.Errorf("the name %q is not UTF-8", path)
		case !entry.IsDir() && !entry.Type().IsRegular():
			return fmt.Errorf("%s is neither a file nor a directory, but %s", path, wording.FileType(entry.Type()))
		}
		return pack(archive, dir, path, entry.IsDir())
	})
	if err != nil {
		return err
	}
	if err := archive.Close(); err != nil {
		return err
	}
	return compressed.Close()
}

func pack(archive *tar.Writer, dir *os.Root, path string, folder bool) error {
	header := &tar.Header{Name: path, Mode: 0o644, ModTime: time.Unix(0, 0), Typeflag: tar.TypeReg}
	if folder {
		header.Name, header.Mode, header.Typeflag = path+"/", 0o755, tar.TypeDir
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
	if header.Size = info.Size(); info.Mode()&0o111 != 0 {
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
