package faults

import (
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// dockerScript stands in place of docker: each build is the same image, and a line in the log of runs when it begins and ends.
const dockerScript = `#!/bin/sh
dir='%s'
while [ $# -gt 0 ]; do
  case "$1" in
  build) what=build ;;
  save) what=save ;;
  --tag) shift; tag=$1 ;;
  --output) shift; out=$1 ;;
  esac
  shift
done
name=${tag%%%%:*}
case "$what" in
build)
  trap 'echo "cut build $name $PPID" >> "$dir/runs"; exit 1' INT
  echo "begin build $name $PPID" >> "$dir/runs"
  sleep 0.1
  trap '' INT
  echo "end build $name $PPID" >> "$dir/runs" ;;
save) cp "$dir/image.tar" "$out" ;;
*) exit 1 ;;
esac
`

// withImages lets the shop's runs build and publish images, and adds the source of one.
func (s *shop) withImages(t *testing.T) {
	t.Helper()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	s.registry = strings.TrimPrefix(server.URL, "http://")
	tag, err := name.NewTag("image:latest")
	if err != nil {
		t.Fatal(err)
	}
	if err := tarball.WriteToFile(filepath.Join(s.tool.dir, "image.tar"), tag, empty.Image); err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(s.tool.dir, "bin")
	if err := os.Mkdir(bin, 0o755); err != nil {
		t.Fatal(err)
	}
	gittest.Program(t, filepath.Join(bin, "docker"), fmt.Sprintf(dockerScript, s.tool.dir))
	s.path = bin + ":"
	s.write(t, "image/Dockerfile", "FROM scratch\n")
}

// setImages makes a Unit one of kind OciImages.
func (s *shop) setImages(t *testing.T, name string) {
	t.Helper()
	s.write(t, unitFile(name), fmt.Sprintf(`apiVersion: unit.gitopsctr.io/v1
kind: OciImages
metadata: {name: %s}
spec:
  source: {path: image}
  build: {dockerfile: image/Dockerfile, platform: linux/amd64}
  publish: {targets: {%s: {type: registry, repository: %s/shop/%s}}}
`, name, name, s.registry, name))
}
