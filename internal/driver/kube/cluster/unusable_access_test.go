package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Open contacts no server.
func TestOpenRefusesUnusableAccess(t *testing.T) {
	t.Parallel()
	kubeconfig := filepath.Join(t.TempDir(), "config")
	check(t, os.WriteFile(kubeconfig, []byte(`
clusters: [{name: dev, cluster: {server: "https://127.0.0.1:1"}}]
contexts: [{name: dev, context: {cluster: dev}}]
current-context: dev
`), 0o600))
	secrets := driver.Secrets{
		{Variable: "KNOWN"}:   {Value: document.NewString("a-token")},
		{Variable: "UNKNOWN"}: {Value: document.NewString(expression.Placeholder), Unknown: true},
	}
	const later = "its address or credentials are known only after an apply"
	for field, failure := range map[string]string{
		"kubeContext: dev":                                             "",
		"kubeContext: prod":                                            `has no context "prod"; known are dev`,
		"kubeContext: PLACEHOLDER":                                     later,
		"server: '127.0.0.1:1', token: KNOWN":                          "",
		"server: PLACEHOLDER, token: KNOWN":                            later,
		"server: '127.0.0.1:1', token: UNKNOWN":                        later,
		"server: 'http://127.0.0.1:1', token: KNOWN":                   "is not an HTTPS address",
		"server: '127.0.0.1:1'":                                        "needs exactly one way to log in",
		"server: '127.0.0.1:1', clientKey: KNOWN":                      "has only one of clientCertificate and clientKey",
		"server: '127.0.0.1:1', token: KNOWN, certificateAuthority: x": "is not a certificate",
	} {
		text := "cluster: {" + strings.Replace(field, "PLACEHOLDER", fmt.Sprintf("%q", expression.Placeholder), 1) + "}"
		spec, err := document.Decode("spec.yaml", []byte(text))
		check(t, err)
		_, err = (&Connector{Env: []string{"KUBECONFIG=" + kubeconfig}}).Open(driver.Unit{Spec: spec, Secrets: secrets}, "/cluster")
		if (err != nil) != (failure != "") || !strings.Contains(fmt.Sprint(err), failure) {
			t.Errorf("%s: want the error %q, got %v", field, failure, err)
		}
	}
}
