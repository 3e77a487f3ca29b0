package app

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/base/install"
)

func TestSopsIsInstalledFromItsRelease(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		hosttest.Missing(t, "the asset has another name")
	}
	const assets, program = "/getsops/sops/releases/download/" + sopsVersion + "/", "the program"
	name := "sops-" + sopsVersion + "." + runtime.GOOS + "." + runtime.GOARCH
	site := http.NewServeMux()
	site.HandleFunc(assets+name, func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, program) })
	site.HandleFunc(assets+"sops-"+sopsVersion+".checksums.txt", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, "%x  %s\n", sha256.Sum256([]byte(program)), name)
	})
	server := httptest.NewServer(site)
	defer server.Close()
	path, err := sopsInstaller(install.NewInstaller(t.TempDir(), server.URL))(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != program {
		t.Errorf("want %q, got %q and the error %v", program, got, err)
	}
}
