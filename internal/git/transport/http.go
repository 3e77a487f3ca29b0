package transport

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

// HTTPSettings hold Git's environment variables for HTTP. Unset fields default to Git's configuration for the URL.
type HTTPSettings struct {
	// CAFile and CADir hold certificate authorities that are trusted beside the system's (GIT_SSL_CAINFO, GIT_SSL_CAPATH).
	CAFile, CADir string
	// CertificateFile and KeyFile are a client certificate (GIT_SSL_CERT, GIT_SSL_KEY), in PEM format.
	CertificateFile, KeyFile string
	// Unverified reports that GIT_SSL_NO_VERIFY is set. It is ignored, and errors mention it.
	Unverified bool

	// Proxy is the value of remote.NAME.proxy.
	Proxy string
}

// httpTransport is the HTTP transport of one remote.
type httpTransport struct {
	http.Transport
	settings HTTPSettings
	once     sync.Once
	err      error
	// unused names the Git settings that are set but not supported. Errors mention them.
	unused []string
}

func newHTTPTransport(settings HTTPSettings) *httpTransport {
	return &httpTransport{settings: settings, Transport: http.Transport{
		DialContext:           (&net.Dialer{Timeout: 30 * time.Second}).DialContext,
		ForceAttemptHTTP2:     true,
		MaxIdleConnsPerHost:   4,
		IdleConnTimeout:       90 * time.Second,
		TLSHandshakeTimeout:   15 * time.Second,
		ExpectContinueTimeout: time.Second,
		Proxy:                 http.ProxyFromEnvironment,
	}}
}

// unsupportedSettings are the http.* settings that can affect connectivity but are ignored.
var unsupportedSettings = []string{"cookiefile", "curloptresolve", "delegation", "pinnedpubkey", "proxyauthmethod", "proxysslcainfo",
	"proxysslcert", "sslcertpasswordprotected"}

// configure applies Git's settings, once. An error names the setting that cannot be used.
func (x *httpTransport) configure(ctx context.Context, git GitCommand, target string) error {
	x.once.Do(func() {
		if err := x.apply(x.configuration(ctx, git, target)); err != nil {
			x.err = &settingError{err}
		}
	})
	return x.err
}

// A settingError reports an invalid Git setting.
type settingError struct{ error }

// configuration returns Git's http.* settings for a URL, keyed by lower-case name.
func (x *httpTransport) configuration(ctx context.Context, git GitCommand, target string) map[string]string {
	found := map[string]string{}
	u, err := url.Parse(target)
	if git == nil || err != nil {
		return found
	}
	out, err := git(ctx, nil, "config", "-z", "--type=path", "--get-urlmatch", "http", withoutUser(u))
	if err != nil { // none, or no Git
		return found
	}
	for entry := range strings.SplitSeq(string(out), "\x00") {
		key, value, _ := strings.Cut(entry, "\n")
		found[strings.TrimPrefix(strings.ToLower(key), "http.")] = value
	}
	return found
}

// apply sets up the proxy and TLS. gitConfig holds Git's http.* settings, over which x.settings take precedence.
func (x *httpTransport) apply(gitConfig map[string]string) error {
	x.noteUnused(gitConfig)
	if err := x.applyProxy(gitConfig); err != nil {
		return err
	}
	return x.applyTLS(gitConfig)
}

func (x *httpTransport) noteUnused(gitConfig map[string]string) {
	for _, name := range unsupportedSettings {
		if gitConfig[name] != "" {
			x.unused = append(x.unused, "http."+name)
		}
	}
	if slices.Contains([]string{"false", "no", "off", "0"}, strings.ToLower(gitConfig["sslverify"])) {
		x.unused = append(x.unused, "http.sslVerify=false")
	}
	if x.settings.Unverified {
		x.unused = append(x.unused, "GIT_SSL_NO_VERIFY")
	}
}

// applyProxy replaces the proxy of the environment with the one that Git configures, if any. An empty http.proxy disables it.
func (x *httpTransport) applyProxy(gitConfig map[string]string) error {
	proxy, configured := gitConfig["proxy"]
	if x.settings.Proxy != "" {
		proxy = x.settings.Proxy
	} else if !configured {
		return nil
	}
	if proxy != "" && !strings.Contains(proxy, "://") {
		proxy = "http://" + proxy
	}
	if u, err := url.Parse(proxy); err != nil || (proxy != "" && u.Host == "") {
		return errors.New("Git's setting http.proxy is not a proxy URL, such as http://proxy.example.com:3128")
	}
	config := httpproxy.FromEnvironment() // for NO_PROXY
	config.HTTPProxy = proxy
	config.HTTPSProxy = proxy
	proxyForURL := config.ProxyFunc()
	x.Proxy = func(r *http.Request) (*url.URL, error) { return proxyForURL(r.URL) }
	return nil
}

// applyTLS loads the certificate authorities and the client certificate.
func (x *httpTransport) applyTLS(gitConfig map[string]string) error {
	s := x.settings
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if err := trust(config, cmp.Or(s.CAFile, gitConfig["sslcainfo"]), cmp.Or(s.CADir, gitConfig["sslcapath"])); err != nil {
		return err
	}
	if certificate := cmp.Or(s.CertificateFile, gitConfig["sslcert"]); certificate != "" {
		pair, err := tls.LoadX509KeyPair(certificate, cmp.Or(s.KeyFile, gitConfig["sslkey"], certificate))
		if err != nil {
			return fmt.Errorf("the client certificate %s (http.sslCert or GIT_SSL_CERT, and its key) cannot be used: %w", certificate, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	x.TLSClientConfig = config
	return nil
}

// trust makes config trust the certificate authorities in file and dir, besides those of the system. An unusable file is an
// error, but unusable files in dir are skipped.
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

// proxyFor returns the address of the proxy for a URL, without credentials, or "" if there is none.
func (x *httpTransport) proxyFor(target string) string {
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
