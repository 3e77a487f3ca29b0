package cluster

import (
	"cmp"
	"crypto/x509"
	"encoding/base64"
	"net/url"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Access is the cluster field of a Unit: a context of the job's kubeconfig, or a server with its credentials.
type Access struct {
	KubeContext          string                `json:"kubeContext"`
	Server               string                `json:"server"`
	CertificateAuthority string                `json:"certificateAuthority"`
	Token                resource.SecretSource `json:"token"`
	ClientCertificate    resource.SecretSource `json:"clientCertificate"`
	ClientKey            resource.SecretSource `json:"clientKey"`
	Exec                 *Exec                 `json:"exec"`
}

// Exec is a credential plugin, as in a kubeconfig.
type Exec struct {
	Command    string                 `json:"command"`
	Args       []string               `json:"args"`
	Env        document.Table[string] `json:"env"`
	APIVersion string                 `json:"apiVersion"`
}

// Name identifies the cluster in messages.
func (a Access) Name() string { return cmp.Or(a.KubeContext, a.Server) }

// CheckAccess checks the rules of a cluster field that its schema cannot express. It accepts references.
func CheckAccess(spec *document.Node, pointer string) error {
	n, _ := spec.At(pointer) // nil if absent
	logins := slices.DeleteFunc([]string{"token", "exec", "clientKey"}, func(name string) bool { return !n.Has(name) })
	switch {
	case n.Has("clientCertificate") != n.Has("clientKey"):
		return driver.Invalid(pointer, "has only one of clientCertificate and clientKey", "set both")
	case n.Has("server") && len(logins) != 1:
		return driver.Invalid(pointer, "needs exactly one way to log in", "set token, exec, or clientCertificate and clientKey")
	}
	for _, name := range []string{"kubeContext", "server"} {
		if text := document.As[*string](n.Get(name)); text != nil && *text == "" {
			return driver.Invalid(pointer+"/"+name, "is empty", "give it a value")
		}
	}
	return nil
}

// MayChange reports whether the Unit's cluster field, at pointer, has a value that is known only after another Unit's apply. That
// apply may create or replace the cluster, so a plan cannot rely on the present one.
func MayChange(u driver.Unit, pointer string) bool {
	n, _ := u.Spec.At(pointer) // nil if absent
	if n != nil && len(expression.Placeholders(n)) > 0 {
		return true
	}
	return slices.ContainsFunc(u.Unknown, func(at string) bool { return strings.HasPrefix(at+"/", pointer+"/") })
}

// Open returns the cluster of a Unit without contacting it. pointer locates the Access in its spec.
func (c *Connector) Open(u driver.Unit, pointer string) (*Cluster, error) {
	field, err := u.Spec.At(pointer)
	if err != nil {
		return nil, err
	}
	if err := CheckAccess(u.Spec, pointer); err != nil {
		return nil, err
	}
	access := document.As[Access](field)
	secret := func(source resource.SecretSource) string { return strings.TrimSpace(u.Secrets[source].Text()) }
	if len(expression.Placeholders(field)) > 0 || slices.Contains([]string{secret(access.Token), secret(access.ClientKey)}, expression.Placeholder) {
		return nil, &driver.Error{Op: "connect to the cluster", Pointer: pointer, Detail: "its address or credentials are known only after an apply"}
	}
	if access.KubeContext != "" {
		return c.Connect(access.KubeContext, pointer+"/kubeContext")
	}
	config := &rest.Config{BearerToken: secret(access.Token), ExecProvider: access.Exec.config()}
	config.CAData = pemBytes(access.CertificateAuthority)
	config.CertData = pemBytes(secret(access.ClientCertificate))
	config.KeyData = pemBytes(secret(access.ClientKey))
	config.Host = access.Server
	if !strings.Contains(access.Server, "://") { // GKE reports only an address
		config.Host = "https://" + access.Server
	}
	if server, err := url.Parse(config.Host); err != nil || server.Scheme != "https" || server.Host == "" {
		return nil, driver.Invalid(pointer+"/server", "is not an HTTPS address", "write https://HOST or https://HOST:PORT")
	}
	if access.CertificateAuthority != "" && !x509.NewCertPool().AppendCertsFromPEM(config.CAData) {
		return nil, driver.Invalid(pointer+"/certificateAuthority", "is not a certificate", "give its PEM text, plain or in base64")
	}
	if err := c.logIn(config, access.Server); err != nil {
		return nil, err
	}
	return open(config, access.Server, metav1.NamespaceDefault)
}

func (e *Exec) config() *clientcmdapi.ExecConfig {
	if e == nil {
		return nil
	}
	config := &clientcmdapi.ExecConfig{Command: e.Command, Args: e.Args, APIVersion: cmp.Or(e.APIVersion, "client.authentication.k8s.io/v1beta1"),
		InstallHint: "install it in an earlier step of the job"}
	for _, v := range e.Env {
		config.Env = append(config.Env, clientcmdapi.ExecEnvVar{Name: v.Name, Value: v.Value})
	}
	return config
}

// pemBytes accepts PEM text, or the base64 of it that cloud providers report.
func pemBytes(text string) []byte {
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return []byte(text)
	}
	return decoded
}
