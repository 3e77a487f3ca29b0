package bundle

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"unicode/utf8"
)

// Limits restrict the extracted size of an archive.
type Limits struct {
	// Entries is the number of files and directories, Bytes the sum of the files' sizes.
	Entries int
	Bytes   int64
}

// DefaultLimits returns limits that are far above the size of a frontend, and far below that of a runner's disk.
func DefaultLimits() Limits { return Limits{Entries: 100_000, Bytes: 4 << 30} }

// Unpack extracts an archive into an empty directory. Before writing anything, it refuses paths that leave the directory, links,
// special files, duplicate names and an archive that exceeds the limits.
func Unpack(ctx context.Context, file string, into *os.Root, limits Limits) error {
	if err := checkArchive(ctx, file, limits); err != nil {
		return err
	}
	return eachEntry(ctx, file, func(header *tar.Header, content io.Reader) error {
		name, err := entryName(header)
		if err != nil || name == "." {
			return err
		}
		if header.Typeflag == tar.TypeDir {
			return into.MkdirAll(name, 0o700)
		}
		return WriteFile(into, name, content)
	})
}

// checkArchive reads the whole archive, and returns an error if Unpack must refuse it.
func checkArchive(ctx context.Context, file string, limits Limits) error {
	seen := map[string]bool{} // files only; a directory may be repeated
	left := limits
	return eachEntry(ctx, file, func(header *tar.Header, content io.Reader) error {
		name, err := entryName(header)
		if err != nil {
			return err
		}
		left.Entries--
		left.Bytes -= header.Size
		switch {
		case left.Entries < 0:
			return fmt.Errorf("it has more than %d entries", limits.Entries)
		case header.Size < 0 || left.Bytes < 0:
			return fmt.Errorf("its files have more than %d bytes", limits.Bytes)
		case header.Typeflag == tar.TypeReg && seen[name]:
			return fmt.Errorf("the entry %q occurs twice", header.Name)
		case header.Typeflag == tar.TypeReg:
			seen[name] = true
			// Verify the checksum before the first file is written.
			_, err = io.Copy(io.Discard, content)
		}
		return err
	})
}

// WriteFile creates a new file and its parent directories, all accessible only to the current user.
func WriteFile(into *os.Root, name string, content io.Reader) error {
	if err := into.MkdirAll(path.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := into.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}

// entryName returns the cleaned relative path of an entry. It refuses links, special files and unsafe names.
func entryName(header *tar.Header) (string, error) {
	switch header.Typeflag {
	case tar.TypeReg, tar.TypeDir:
	case tar.TypeSymlink, tar.TypeLink:
		return "", fmt.Errorf("the entry %q is a link", header.Name)
	default:
		return "", fmt.Errorf("the entry %q is neither a file nor a directory", header.Name)
	}
	if path.IsAbs(header.Name) {
		return "", fmt.Errorf("the entry %q is absolute", header.Name)
	}
	for part := range strings.SplitSeq(header.Name, "/") {
		if part == ".." {
			return "", fmt.Errorf("the entry %q leads upward", header.Name)
		}
	}
	name := path.Clean(header.Name)
	validName := utf8.ValidString(name) && !strings.ContainsAny(name, "\x00\\") && fs.ValidPath(name)
	rootIsFile := name == "." && header.Typeflag == tar.TypeReg
	if !validName || rootIsFile {
		return "", fmt.Errorf("the entry %q has a name that cannot be published", header.Name)
	}
	return name, nil
}

// eachEntry calls do for every entry of a gzip-compressed tar file, and then verifies the gzip checksum.
func eachEntry(ctx context.Context, file string, do func(*tar.Header, io.Reader) error) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	compressed, err := gzip.NewReader(f)
	if err != nil {
		return fmt.Errorf("it is not a gzip file: %w", err)
	}
	archive := tar.NewReader(compressed)
	for {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return drain(compressed)
		}
		if err != nil {
			return fmt.Errorf("it is not a valid tar archive: %w", err)
		}
		if err := do(header, archive); err != nil {
			return err
		}
	}
}

// maxPadding is the number of bytes that may follow the end of the tar archive. Writers pad it to a whole record, which is 10
// KiB by default.
const maxPadding = 1 << 20

// drain reads to the end of the stream, which verifies the gzip checksum.
func drain(r io.Reader) error {
	n, err := io.Copy(io.Discard, io.LimitReader(r, maxPadding+1))
	switch {
	case err != nil:
		return fmt.Errorf("it is damaged: %w", err)
	case n > maxPadding:
		return errors.New("data follows the archive's end")
	}
	return nil
}
