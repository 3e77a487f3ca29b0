package cache

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// maxFile limits a download, in bytes.
const maxFile = 1 << 30

// A Download describes how to install a program from one large file. Only that file is cached: the checksums that verify it are
// downloaded every time.
type Download struct {
	// Name is the file's cache entry. Suffix is the end of its URL path, which distinguishes it among the requests of Install.
	Name, Suffix string
	// Temp is an existing private directory.
	Temp   string
	Client *http.Client
	// Install downloads and verifies the file with the given client. It is called again after it has refused a cached file.
	Install func(*http.Client) error
}

// Install runs download.Install with the cached file. If that fails, it runs it again with a real download, and caches the file
// once it is verified.
func (d Dir) Install(download Download) error {
	temp, err := os.MkdirTemp(download.Temp, "download-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	t := &transport{Download: download, file: filepath.Join(temp, "file"), cached: true}
	client := &http.Client{Transport: t}
	if d.Restore(download.Name, temp, func() bool { return download.Install(client) == nil }) {
		return nil
	}
	t.cached = false
	if err := download.Install(client); err != nil {
		return err
	}
	d.Save(download.Name, temp)
	return nil
}

// A transport serves the request for the large file from a local copy. Unless cached is set, it downloads that copy first. Other
// requests go to the network.
type transport struct {
	Download
	file   string
	cached bool
}

func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	if !strings.HasSuffix(request.URL.Path, t.Suffix) {
		return t.Client.Do(request) //nolint:gosec // the installer chose this URL
	}
	if !t.cached {
		response, err := t.Client.Do(request) //nolint:gosec // as above; the client follows redirects
		if err != nil || response.StatusCode != http.StatusOK {
			return response, err
		}
		if err := t.store(response.Body); err != nil {
			return nil, err
		}
	}
	file, err := os.Open(t.file)
	if err != nil {
		return nil, err
	}
	// hc-install requires this content type.
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/zip"}}, Body: file, Request: request}, nil
}

// store writes a response body to the local copy. A body longer than maxFile is truncated, and then fails verification.
func (t *transport) store(body io.ReadCloser) error {
	defer func() { _ = body.Close() }()
	if err := os.MkdirAll(filepath.Dir(t.file), 0o700); err != nil {
		return err
	}
	file, err := os.Create(t.file)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, io.LimitReader(body, maxFile))
	return errors.Join(err, file.Close())
}
