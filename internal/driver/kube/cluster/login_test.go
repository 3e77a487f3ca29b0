package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// serveWithClientCertificate starts a server that demands a client certificate. Its own certificate and key serve as the client's.
func serveWithClientCertificate(t *testing.T) (address, certificate, key string) {
	t.Helper()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.TLS.PeerCertificates) != 1 || r.Header.Get("Authorization") != "" {
			http.Error(w, "want a certificate only", http.StatusUnauthorized)
			return
		}
		_, _ = io.WriteString(w, `{"major": "1", "minor": "34", "gitVersion": "v1.34.3"}`)
	}))
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	server.StartTLS()
	t.Cleanup(server.Close)
	der, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	check(t, err)
	return server.URL, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

func wantLoggedIn(t *testing.T, c *Cluster) {
	t.Helper()
	version, err := c.discovery.ServerVersion()
	check(t, err)
	if version.GitVersion != "v1.34.3" {
		t.Errorf("got %s", version)
	}
}

// Terraform's cloud providers return these values in base64, and kind returns PEM text.
func TestClientCertificateFromSecrets(t *testing.T) {
	t.Parallel()
	address, certificate, key := serveWithClientCertificate(t)
	text := func(name, value string) document.Field { return document.NewField(name, document.NewString(value)) }
	for _, encode := range []func(string) string{strings.Clone, func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }} {
		u := driver.Unit{
			Spec: document.NewMap(document.NewField("cluster", document.NewMap(text("server", address),
				text("certificateAuthority", encode(certificate)), text("clientCertificate", "CERTIFICATE"), text("clientKey", "KEY")))),
			Secrets: driver.Secrets{
				{Variable: "CERTIFICATE"}: {Value: document.NewString(encode(certificate))},
				{Variable: "KEY"}:         {Value: document.NewString(encode(key))},
			},
		}
		c, err := (&Connector{}).Open(u, "/cluster")
		check(t, err)
		wantLoggedIn(t, c)
	}
}

// TestPluginGivesCertificate: a credential plugin may answer with a client certificate instead of a token.
func TestPluginGivesCertificate(t *testing.T) {
	t.Parallel()
	address, certificate, key := serveWithClientCertificate(t)
	answer, err := json.Marshal(map[string]any{"apiVersion": "client.authentication.k8s.io/v1beta1", "kind": "ExecCredential", "status": map[string]string{
		"clientCertificateData": certificate, "clientKeyData": key,
	}})
	check(t, err)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "answer"), answer, 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "config"), []byte("apiVersion: v1\nkind: Config\nclusters: [{name: a, cluster: {server: '"+address+"', insecure-skip-tls-verify: true}}]\n"+
		"contexts: [{name: ci, context: {cluster: a, user: a}}]\nusers: [{name: a, user: {exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: cat, args: ["+dir+"/answer]}}}]\n"), 0o600))
	c, err := (&Connector{Env: []string{"KUBECONFIG=" + filepath.Join(dir, "config"), "PATH=" + os.Getenv("PATH")}}).Connect("ci", "/delivery/kubeContext")
	check(t, err)
	wantLoggedIn(t, c)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
