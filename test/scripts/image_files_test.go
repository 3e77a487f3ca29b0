package scripts

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/rogpeppe/go-internal/testscript"
)

// cmdImageFiles writes the sorted files of the image "latest" in a repository of the script's registry.
func cmdImageFiles(ts *testscript.TestScript, neg bool, args []string) {
	dates := len(args) > 0 && args[0] == "-dates"
	if dates {
		args = args[1:]
	}
	if neg || len(args) != 2 {
		ts.Fatalf("usage: image-files [-dates] REPOSITORY FILE")
	}
	ref, err := name.ParseReference(ts.Getenv("REGISTRY") + "/" + args[0])
	ts.Check(err)
	image, err := remote.Image(ref)
	ts.Check(err)
	content := mutate.Extract(image)
	defer func() { ts.Check(content.Close()) }()
	var lines []string
	for archive := tar.NewReader(content); ; {
		entry, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		ts.Check(err)
		line := path.Clean(entry.Name)
		if dates {
			line += " " + entry.ModTime.UTC().Format(time.RFC3339)
		}
		if entry.Typeflag == tar.TypeReg {
			lines = append(lines, line+"\n")
		}
	}
	slices.Sort(lines)
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(strings.Join(lines, "")), 0o600))
}
