package chartrepo

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/publicurl"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// repositories downloads charts from HTTP repositories.
type repositories struct {
	mask   *driver.Masker
	logins []registry.Login
	puller puller
	// file is the path of repositories.yaml, where "helm repo add" keeps credentials. entries is its content, and err is set if it
	// cannot be read.
	file    string
	entries []repositoryEntry
	err     error
	// indexes caches the downloaded indexes by the URL of their repository.
	indexes map[string]*repositoryIndex
}

// A repositoryEntry is one repository that Helm knows.
type repositoryEntry struct {
	URL                string `json:"url"`
	Username           string `json:"username"`
	Password           string `json:"password"`
	CertFile           string `json:"certFile"`
	KeyFile            string `json:"keyFile"`
	CAFile             string `json:"caFile"`
	Insecure           bool   `json:"insecure_skip_tls_verify"`
	PassCredentialsAll bool   `json:"pass_credentials_all"`
}

// A repositoryIndex holds the relevant fields of an index.yaml.
type repositoryIndex struct {
	Entries map[string][]struct {
		Version string   `json:"version"`
		URLs    []string `json:"urls"`
		Digest  string   `json:"digest"`
	} `json:"entries"`
}

func newRepositories(o registry.Options, p puller) *repositories {
	r := &repositories{mask: o.Mask, logins: o.Preferred, puller: p, indexes: map[string]*repositoryIndex{},
		file: configFile(o.Env, "HELM_REPOSITORY_CONFIG", "repositories.yaml")}
	text, err := os.ReadFile(r.file)
	if errors.Is(err, fs.ErrNotExist) {
		return r
	}
	var config struct {
		Repositories []repositoryEntry `json:"repositories"`
	}
	if err != nil || yaml.Unmarshal(text, &config) != nil {
		r.err = &driver.Error{Op: "read " + r.file, Detail: "it cannot be read as YAML",
			Fix: "write it with helm repo add"} // without the cause, which may quote a password
	}
	r.entries = config.Repositories
	for _, e := range r.entries {
		if e.Password != "" {
			r.mask.Add(e.Password, e.Username+":"+e.Password)
		}
	}
	return r
}

// fetch downloads a chart and verifies its digest against the index. If the index points to a registry, its digest may also be that of
// the chart's manifest.
func (r *repositories) fetch(ctx context.Context, wanted chart.Dependency) ([]byte, error) {
	op := "fetch the chart " + wanted.String() + " from " + redactURL(wanted.Repository)
	base, err := url.Parse(wanted.Repository)
	if err != nil || base.Host == "" || !isHTTP(base) {
		return nil, &driver.Error{Op: op, Detail: "its repository is not the URL of a chart repository or a registry",
			Fix: "write the repository as https://… or oci://…"}
	}
	if r.err != nil {
		return nil, r.err
	}
	if password, ok := base.User.Password(); ok {
		r.mask.Add(password)
	}
	base.Path = strings.TrimSuffix(base.Path, "/") + "/"
	index, err := r.index(ctx, op, base)
	if err != nil {
		return nil, err
	}
	for _, entry := range index.Entries[wanted.Name] {
		if strings.TrimPrefix(entry.Version, "v") != strings.TrimPrefix(wanted.Version, "v") || len(entry.URLs) == 0 {
			continue
		}
		address, err := base.Parse(entry.URLs[0])
		var found download
		switch {
		case err == nil && isHTTP(address):
			found.archive, err = r.get(ctx, op, base, address, verbatim)
		case err == nil && address.Scheme == "oci":
			found, err = r.puller.pullAddress(ctx, op, address, entry.Version)
		default:
			return nil, &driver.Error{Op: op, Detail: "the repository's index has no HTTP or OCI address for it", Fix: "contact the repository's operator"}
		}
		if err != nil {
			return nil, err
		}
		want, got := strings.TrimPrefix(entry.Digest, "sha256:"), document.SHA256Hex(found.archive)
		if want != "" && !strings.EqualFold(want, got) && !strings.EqualFold(want, found.manifestHash) {
			return nil, &driver.Error{Op: op,
				Detail: fmt.Sprintf("%s has the digest sha256:%s, but the repository's index says sha256:%s",
					redactURL(address.String()), got, want),
				Fix: "contact the repository's operator; do not use this file"}
		}
		return found.archive, nil
	}
	return nil, &driver.Error{Op: op, Detail: "the repository's index does not have it",
		Fix: "check the chart's name, and whether the version was removed"}
}

func isHTTP(address *url.URL) bool { return address.Scheme == "https" || address.Scheme == "http" }

// index returns the index of a repository. It downloads it on the first call.
func (r *repositories) index(ctx context.Context, op string, base *url.URL) (*repositoryIndex, error) {
	if known := r.indexes[base.String()]; known != nil {
		return known, nil
	}
	text, err := r.get(ctx, op, base, base.JoinPath("index.yaml"), decompressed)
	if err != nil {
		return nil, err
	}
	index := &repositoryIndex{}
	if err := yaml.Unmarshal(text, index); err != nil || index.Entries == nil {
		return nil, &driver.Error{Op: op, Detail: "its index.yaml is not a chart index",
			Fix: "correct the repository's URL", Err: err}
	}
	r.indexes[base.String()] = index
	return index, nil
}

// An encoding says how a download treats a response with Content-Encoding: gzip.
type encoding int

const (
	decompressed encoding = iota
	// verbatim is for archives. Servers derive that header from the ending .tgz, and the digest is that of the compressed file.
	verbatim
)

// get downloads the file at address, which is the index of a repository or one of its charts.
func (r *repositories) get(ctx context.Context, op string, repository, address *url.URL, e encoding) ([]byte, error) {
	entry := r.entry(repository)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), http.NoBody)
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", "gitopsctr")
	if e == verbatim {
		request.Header.Set("Accept-Encoding", "identity") // Go decompresses a response only if it has chosen this header itself
	}
	access := r.authorize(request, entry, repository, address)
	client, err := entry.client()
	if err != nil {
		return nil, &driver.Error{Op: op, Detail: r.file + ": " + err.Error(), Fix: "correct the entry of this repository", Err: err}
	}
	defer client.CloseIdleConnections()
	response, err := client.Do(request)
	if err != nil {
		if failed, ok := errors.AsType[*url.Error](err); ok {
			err = failed.Err // without the address, which may hold a password
		}
		return nil, &driver.Error{Op: op, Detail: address.Host + " cannot be reached: " + err.Error(),
			Fix: "check the network and run again; charts that are committed to charts/ need no server", Err: err}
	}
	defer func() { _ = response.Body.Close() }()
	shown := redactURL(address.String())
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden:
		fix := "set chartLogins of a HelmRelease, or log in with helm repo add --username; the container Action needs HELM_CONFIG_HOME in the workspace for that"
		if _, _, sent := request.BasicAuth(); sent {
			fix = "check that this login may read the chart"
		}
		return nil, &driver.Error{Op: op, Detail: fmt.Sprintf("%s: the server answered %s (access with: %s)", shown, response.Status, access), Fix: fix}
	default:
		return nil, &driver.Error{Op: op, Detail: shown + ": the server answered " + response.Status,
			Fix: "correct the repository's URL, or run again when the server has recovered"}
	}
	var text bytes.Buffer
	switch n, err := io.Copy(&text, io.LimitReader(response.Body, maxChart+1)); {
	case err != nil:
		return nil, &driver.Error{Op: op, Detail: shown + ": " + err.Error(), Fix: "run again", Err: err}
	case n > maxChart:
		return nil, chartTooLarge(op)
	}
	return text.Bytes(), nil
}

// authorize adds credentials to a request for address, and returns their source for error messages. Credentials go only to the
// server that they are for, unless the repository's entry sets pass_credentials_all.
func (r *repositories) authorize(request *http.Request, entry repositoryEntry, repository, address *url.URL) string {
	const none = "no credentials"
	if login, ok := registry.LoginFor(r.logins, address.Host); ok && (address.Scheme == "https" || repository.Scheme == "http") {
		request.SetBasicAuth(login.Username, login.Password)
		return login.Source
	}
	sameServer := address.Scheme == repository.Scheme && address.Host == repository.Host
	if !sameServer && !entry.PassCredentialsAll {
		return none
	}
	if entry.Username != "" && entry.Password != "" {
		request.SetBasicAuth(entry.Username, entry.Password)
		return "the login of " + r.file
	}
	if password, given := repository.User.Password(); given {
		request.SetBasicAuth(repository.User.Username(), password)
		return "the login in its URL"
	}
	return none
}

// entry returns Helm's settings for a repository, or the zero value.
func (r *repositories) entry(repository *url.URL) repositoryEntry {
	for _, e := range r.entries {
		if strings.TrimSuffix(e.URL, "/") == strings.TrimSuffix(repository.String(), "/") {
			return e
		}
	}
	return repositoryEntry{}
}

// client returns a client with the entry's TLS settings. It drops credentials on a redirect to another host.
func (e repositoryEntry) client() (*http.Client, error) {
	config := &tls.Config{InsecureSkipVerify: e.Insecure} //nolint:gosec // the user chose this for the repository
	if e.CAFile != "" {
		text, err := os.ReadFile(e.CAFile)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(text) {
			return nil, errors.New(e.CAFile + " has no certificate in PEM format")
		}
	}
	if e.CertFile != "" {
		certificate, err := tls.LoadX509KeyPair(e.CertFile, e.KeyFile)
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, TLSClientConfig: config, ForceAttemptHTTP2: true,
		DialContext: (&net.Dialer{Timeout: 10 * time.Second}).DialContext, TLSHandshakeTimeout: 10 * time.Second,
		ResponseHeaderTimeout: time.Minute,
	}
	return &http.Client{Transport: transport, Timeout: 10 * time.Minute}, nil
}

// redactURL removes the credentials, the query and the fragment.
func redactURL(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "its repository"
	}
	return publicurl.Of(u)
}
