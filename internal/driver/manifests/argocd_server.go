package manifests

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// argocdConfig is the configuration of the argocd command, which "argocd login" writes.
type argocdConfig struct {
	Contexts []struct {
		Name, Server, User string
	} `json:"contexts"`
	Servers []argocdServer `json:"servers"`
	Users   []struct {
		Name  string `json:"name"`
		Token string `json:"auth-token"`
	} `json:"users"`
}

// An argocdServer holds the connection settings of one server.
type argocdServer struct {
	Server            string `json:"server"` // HOST or HOST:PORT
	Insecure          bool   `json:"insecure"`
	PlainText         bool   `json:"plain-text"`
	Root              string `json:"grpc-web-root-path"`
	Core              bool   `json:"core"`
	Authority         []byte `json:"certificate-authority-data"`
	ClientCertificate []byte `json:"client-certificate-data"`
	ClientKey         []byte `json:"client-certificate-key-data"`
}

// overAPI returns a function that reads an Application through Argo CD's API, and returns nil if there is none. name is the
// context in the argocd command's configuration that gives the server and the token.
func (d *Driver) overAPI(name, app, namespace string) (func(context.Context) (*application, error), error) {
	server, token, err := d.argocdLogin(name)
	if err != nil {
		return nil, err
	}
	d.options.Mask.Add(token)
	address, client, err := server.connect()
	if err != nil {
		return nil, contextError(err.Error(), "log in again with argocd login")
	}
	op := "read the Application " + app + " from " + address.Host
	address = address.JoinPath("api/v1/applications", url.PathEscape(app))
	address.RawQuery = url.Values{"appNamespace": {namespace}}.Encode()
	return func(ctx context.Context) (*application, error) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), http.NoBody)
		if err != nil {
			return nil, err
		}
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := client.Do(request)
		if err != nil {
			return nil, &driver.Error{Op: op, Detail: err.Error(),
				Fix: "check that the server is reachable and that its TLS certificates are valid", Err: err}
		}
		defer func() { _ = response.Body.Close() }()
		text, err := io.ReadAll(io.LimitReader(response.Body, document.MaxSize))
		if err != nil {
			return nil, &driver.Error{Op: op, Err: err}
		}
		status := response.Status
		var failure struct{ Message string }
		if response.StatusCode != http.StatusOK && json.Unmarshal(text, &failure) == nil && failure.Message != "" {
			status += ": " + d.options.Mask.String(failure.Message)
		}
		switch response.StatusCode {
		case http.StatusOK:
			return parseApplication(text)
		case http.StatusNotFound:
			return nil, nil
		case http.StatusUnauthorized:
			return nil, &driver.Error{Op: op, Detail: "the server answered " + status,
				Fix: "log in again with argocd login, or set ARGOCD_AUTH_TOKEN to a valid token"}
		case http.StatusForbidden: // also for a missing Application
			return nil, &driver.Error{Op: op, Detail: "the server answered " + status,
				Fix: "check that the Application exists and that the account may get it; " +
					"a teardown needs access: kubernetes, because a deleted Application gets this answer too"}
		}
		return nil, &driver.Error{Op: op, Detail: "the server answered " + status, Fix: "check the server and run again"}
	}, nil
}

func contextError(detail, fix string) error {
	return &driver.Error{Op: "connect to Argo CD", Pointer: "/delivery/observer/argocdContext", Detail: detail, Fix: fix}
}

// argocdLogin returns the server and the token of the named context, as the argocd command finds them. ARGOCD_SERVER and
// ARGOCD_AUTH_TOKEN override the configuration file, which is not needed if both are set.
func (d *Driver) argocdLogin(name string) (server argocdServer, token string, err error) {
	token, _ = driver.Lookup(d.options.Env, "ARGOCD_AUTH_TOKEN")
	given, _ := driver.Lookup(d.options.Env, "ARGOCD_SERVER")
	file := d.argocdFile()
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		if given != "" && token != "" {
			return argocdServer{Server: given}, token, nil
		}
		return server, "", contextError(file+" does not exist",
			"log in with argocd login in an earlier step, or set ARGOCD_SERVER and ARGOCD_AUTH_TOKEN")
	}
	if err != nil {
		return server, "", contextError(err.Error(), "")
	}
	var config argocdConfig
	if err := yaml.Unmarshal(text, &config); err != nil {
		return server, "", contextError(file+" cannot be read as YAML", "log in again with argocd login") // err may show a token
	}
	found := false
	for _, c := range config.Contexts {
		if c.Name != name {
			continue
		}
		for _, s := range config.Servers {
			if s.Server == c.Server {
				server, found = s, true
			}
		}
		for _, u := range config.Users {
			if u.Name == c.User && token == "" {
				token = u.Token
			}
		}
	}
	switch {
	case !found:
		return server, "", contextError(fmt.Sprintf("%s has no context %q", file, name),
			"log in with argocd login --name "+name+" in an earlier step, or correct the name")
	case server.Core:
		return server, "", contextError("the context "+name+" works without a server (core)", "use access: kubernetes")
	case given != "":
		server.Server = given
	}
	return server, token, nil
}

// argocdFile returns the path of the argocd command's configuration file.
func (d *Driver) argocdFile() string {
	look := func(name string) string { value, _ := driver.Lookup(d.options.Env, name); return value }
	if dir := look("ARGOCD_CONFIG_DIR"); dir != "" {
		return filepath.Join(dir, "config")
	}
	home := look(driver.HomeVariable(d.options.Env))
	old := filepath.Join(home, ".argocd")
	if _, err := os.Stat(old); err == nil { // older versions of the command used this directory
		return filepath.Join(old, "config")
	}
	if dir := look("XDG_CONFIG_HOME"); dir != "" {
		return filepath.Join(dir, "argocd", "config")
	}
	return filepath.Join(home, ".config", "argocd", "config")
}

// connect returns the server's address and a client with the TLS settings of the login.
func (s argocdServer) connect() (*url.URL, *http.Client, error) {
	scheme := "https"
	if s.PlainText {
		scheme = "http"
	}
	address, err := url.Parse(scheme + "://" + s.Server + "/" + strings.Trim(s.Root, "/"))
	if err != nil || address.Host != s.Server {
		return nil, nil, fmt.Errorf("%q is not HOST or HOST:PORT", s.Server)
	}
	config := &tls.Config{InsecureSkipVerify: s.Insecure} //nolint:gosec // the user chose this at login
	if len(s.Authority) > 0 {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(s.Authority) {
			return nil, nil, errors.New("certificate-authority-data of " + s.Server + " is not a certificate")
		}
	}
	if len(s.ClientCertificate) > 0 {
		certificate, err := tls.X509KeyPair(s.ClientCertificate, s.ClientKey)
		if err != nil {
			return nil, nil, fmt.Errorf("client-certificate-data of %s: %w", s.Server, err)
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	return address, &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: config},
		Timeout: 30 * time.Second}, nil
}
