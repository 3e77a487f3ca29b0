package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
)

// TestPluginGivesCertificate: a credential plugin may answer with a client certificate instead of a token.
func TestPluginGivesCertificate(t *testing.T) {
	t.Parallel()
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

	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	check(t, err)
	answer, err := json.Marshal(map[string]any{"apiVersion": "client.authentication.k8s.io/v1beta1", "kind": "ExecCredential", "status": map[string]string{
		"clientCertificateData": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})),
		"clientKeyData":         string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
	}})
	check(t, err)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "answer"), answer, 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "config"), []byte("apiVersion: v1\nkind: Config\nclusters: [{name: a, cluster: {server: '"+server.URL+"', insecure-skip-tls-verify: true}}]\n"+
		"contexts: [{name: ci, context: {cluster: a, user: a}}]\nusers: [{name: a, user: {exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: cat, args: ["+dir+"/answer]}}}]\n"), 0o600))
	c, err := (&Connector{Env: []string{"KUBECONFIG=" + filepath.Join(dir, "config"), "PATH=" + os.Getenv("PATH")}}).Connect("ci", "/delivery/kubeContext")
	check(t, err)
	version, err := c.discovery.ServerVersion()
	check(t, err)
	if version.GitVersion != "v1.34.3" {
		t.Errorf("got %s", version)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
