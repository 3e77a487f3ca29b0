package gitstate

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/http/httpproxy"
)

// WebSettings are how Git's environment variables have HTTP remotes reached. What they leave out is taken from Git's
// configuration: http.sslCAInfo, http.proxy and others, with their forms for one URL.
type WebSettings struct {
	// CAFile and CADir hold certificate authorities that are trusted beside the system's (GIT_SSL_CAINFO, GIT_SSL_CAPATH).
	CAFile, CADir string
	// CertificateFile and KeyFile are a client certificate (GIT_SSL_CERT, GIT_SSL_KEY), in PEM format.
	CertificateFile, KeyFile string
	// Unverified tells that Git is told to accept any certificate (GIT_SSL_NO_VERIFY). That is never done; errors say so.
	Unverified bool

	proxy string // of the remote (remote.NAME.proxy)
}

// web is how one remote is reached over HTTP.
type web struct {
	http.Transport
	settings WebSettings
	once     sync.Once
	err      error
	// unused are settings of Git that could matter and are not honoured.
	unused []string
}

func newWeb(settings WebSettings) *web {
	return &web{settings: settings, Transport: http.Transport{
		DialContext:           (&net.Dialer{Timeout: 30 * time.Second}).DialContext,
		ForceAttemptHTTP2:     true,
		MaxIdleConnsPerHost:   4,
		IdleConnTimeout:       90 * time.Second,
		TLSHandshakeTimeout:   15 * time.Second,
		ExpectContinueTimeout: time.Second,
		Proxy:                 http.ProxyFromEnvironment,
	}}
}

// notHonoured are Git's settings that decide whether a server can be reached and that nothing here does.
var notHonoured = []string{"cookiefile", "curloptresolve", "delegation", "pinnedpubkey", "proxyauthmethod", "proxysslcainfo",
	"proxysslcert", "sslcertpasswordprotected"}

// configure applies Git's settings, once. An error names the setting that cannot be used.
func (x *web) configure(ctx context.Context, w *workspace, target string) error {
	x.once.Do(func() {
		if err := x.apply(x.configuration(ctx, w, target)); err != nil {
			x.err = &settingError{err}
		}
	})
	return x.err
}

// A settingError tells that one of Git's settings cannot be used.
type settingError struct{ error }

// configuration are Git's settings of http for a URL, by their names in lower case.
func (x *web) configuration(ctx context.Context, w *workspace, target string) map[string]string {
	found := map[string]string{}
	u, err := url.Parse(target)
	if w == nil || err != nil {
		return found
	}
	out, err := w.git(ctx, nil, "config", "-z", "--type=path", "--get-urlmatch", "http", withoutUser(u))
	if err != nil { // none, or no Git
		return found
	}
	for entry := range strings.SplitSeq(string(out), "\x00") {
		key, value, _ := strings.Cut(entry, "\n")
		found[strings.TrimPrefix(strings.ToLower(key), "http.")] = value
	}
	return found
}

func (x *web) apply(git map[string]string) error {
	s := x.settings
	for _, name := range notHonoured {
		if git[name] != "" {
			x.unused = append(x.unused, "http."+name)
		}
	}
	if slices.Contains([]string{"false", "no", "off", "0"}, strings.ToLower(git["sslverify"])) {
		x.unused = append(x.unused, "http.sslVerify=false")
	}
	if s.Unverified {
		x.unused = append(x.unused, "GIT_SSL_NO_VERIFY")
	}
	proxy, proxied := git["proxy"]
	if s.proxy != "" {
		proxy, proxied = s.proxy, true
	}
	if proxied {
		if proxy != "" && !strings.Contains(proxy, "://") {
			proxy = "http://" + proxy
		}
		if u, err := url.Parse(proxy); err != nil || proxy != "" && u.Host == "" {
			return errors.New("Git's setting http.proxy is no address of a proxy, such as http://proxy.example.com:3128")
		}
		c := httpproxy.FromEnvironment() // whom it is not used for
		c.HTTPProxy, c.HTTPSProxy = proxy, proxy
		through := c.ProxyFunc()
		x.Proxy = func(r *http.Request) (*url.URL, error) { return through(r.URL) }
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if err := trust(config, cmp.Or(s.CAFile, git["sslcainfo"]), cmp.Or(s.CADir, git["sslcapath"])); err != nil {
		return err
	}
	if certificate := cmp.Or(s.CertificateFile, git["sslcert"]); certificate != "" {
		pair, err := tls.LoadX509KeyPair(certificate, cmp.Or(s.KeyFile, git["sslkey"], certificate))
		if err != nil {
			return fmt.Errorf("the client certificate %s (http.sslCert or GIT_SSL_CERT, and its key) cannot be used: %w", certificate, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	x.TLSClientConfig = config
	return nil
}

// trust adds certificate authorities to the system's.
func trust(config *tls.Config, file, dir string) error {
	files := []string{}
	if file != "" {
		files = append(files, file)
	}
	if dir != "" {
		found, err := filepath.Glob(filepath.Join(dir, "*"))
		if err != nil {
			return fmt.Errorf("http.sslCAPath or GIT_SSL_CAPATH: %w", err)
		}
		files = append(files, found...)
	}
	if len(files) == 0 {
		return nil
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err == nil && !pool.AppendCertsFromPEM(data) {
			err = errors.New("it has no certificate in PEM format")
		}
		if err != nil && name == file {
			return fmt.Errorf("the certificate authorities in %s (http.sslCAInfo or GIT_SSL_CAINFO) cannot be used: %w", name, err)
		}
	}
	config.RootCAs = pool
	return nil
}

// proxyFor is the proxy that a URL is reached through, without its password; "" for none.
func (x *web) proxyFor(target string) string {
	req, err := http.NewRequest(http.MethodGet, target, nil) //nolint:noctx // it is never sent
	if err != nil {
		return ""
	}
	proxy, err := x.Proxy(req)
	if err != nil || proxy == nil {
		return ""
	}
	return proxy.Scheme + "://" + proxy.Host
}
