package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2"
	"k8s.io/apimachinery/pkg/runtime"
	auth "k8s.io/client-go/pkg/apis/clientauthentication/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	// pluginTimeout bounds one run of a credential plugin.
	pluginTimeout = time.Minute
	// keepToken is the cache time of a token without an expiry. A rejected token is renewed earlier.
	keepToken = time.Hour
)

// A plugin is a program that a kubeconfig names for credentials, such as "aws eks get-token". client-go could run it, but would
// give it this process's whole environment and its unredacted standard error. So this package runs the plugin like any other
// untrusted tool, and client-go only caches the tokens.
type plugin struct {
	connector *Connector
	context   string
	config    *clientcmdapi.ExecConfig
	request   []byte // the value of KUBERNETES_EXEC_INFO
	// last is the latest response, or nil.
	last atomic.Pointer[auth.ExecCredentialStatus]
}

// logins caches tokens by plugin configuration and server. The Units of a run share them.
type logins struct {
	mu    sync.Mutex
	known map[string]*login
}

// A login is a plugin with its cached token.
type login struct {
	plugin *plugin
	tokens transport.ResettableTokenSource
}

// logIn replaces the credential plugin in config, if there is one, with the token or client certificate that the plugin returns.
func (c *Connector) logIn(config *rest.Config, context string) error {
	if config.ExecProvider == nil {
		return nil
	}
	p := &plugin{connector: c, context: context, config: config.ExecProvider}
	var err error
	if p.request, err = pluginRequest(config); err != nil {
		return p.fail(err.Error(), "correct the kubeconfig")
	}
	config.ExecProvider = nil
	key, err := json.Marshal([]any{p.config.Command, p.config.Args, p.config.Env, string(p.request), config.Host})
	if err != nil {
		return err
	}
	cached, token, err := c.logins.get(string(key), p)
	if err != nil {
		return err
	}
	if last := cached.plugin.last.Load(); last.ClientCertificateData != "" {
		config.CertData = []byte(last.ClientCertificateData)
		config.KeyData = []byte(last.ClientKeyData)
		config.CertFile = ""
		config.KeyFile = ""
	}
	if token.AccessToken != "" {
		config.Wrap(transport.ResettableTokenSourceWrapTransport(cached.tokens))
	}
	return nil
}

// get returns the login for a key and its current token. If the key is new, it runs p, and caches the login on success.
func (l *logins) get(key string, p *plugin) (*login, *oauth2.Token, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	cached := l.known[key]
	if cached == nil {
		cached = &login{plugin: p, tokens: transport.NewCachedTokenSource(p)}
	}
	token, err := cached.tokens.Token()
	if err != nil {
		return nil, nil, err
	}
	if l.known == nil {
		l.known = map[string]*login{}
	}
	l.known[key] = cached
	return cached, token, nil
}

// pluginRequest builds the plugin's input. It describes the cluster only if the kubeconfig asks for that.
func pluginRequest(config *rest.Config) ([]byte, error) {
	var asked auth.ExecCredential
	asked.Kind = "ExecCredential"
	asked.APIVersion = config.ExecProvider.APIVersion
	if config.ExecProvider.ProvideClusterInfo {
		c, err := rest.ConfigToExecCluster(config)
		if err != nil {
			return nil, err
		}
		asked.Spec.Cluster = &auth.Cluster{
			Server: c.Server, TLSServerName: c.TLSServerName, InsecureSkipTLSVerify: c.InsecureSkipTLSVerify,
			CertificateAuthorityData: c.CertificateAuthorityData, ProxyURL: c.ProxyURL, DisableCompression: c.DisableCompression,
			Config: runtime.RawExtension{Object: c.Config},
		}
	}
	return json.Marshal(asked)
}

// Token implements oauth2.TokenSource.
func (p *plugin) Token() (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeoutCause(context.Background(), pluginTimeout, fmt.Errorf("it took more than %s", pluginTimeout))
	defer cancel()
	got, err := p.ask(ctx)
	if err != nil {
		return nil, err
	}
	p.connector.Mask.Add(got.Token)
	p.last.Store(got)
	until := time.Now().Add(keepToken)
	if got.ExpirationTimestamp != nil {
		until = got.ExpirationTimestamp.Time
	}
	return &oauth2.Token{AccessToken: got.Token, Expiry: until}, nil
}

// ask runs the plugin and returns its credentials. If the plugin is "aws eks get-token" and aws is not installed, ask builds the
// token itself.
func (p *plugin) ask(ctx context.Context) (*auth.ExecCredentialStatus, error) {
	if p.config.InteractiveMode == clientcmdapi.AlwaysExecInteractiveMode {
		return nil, p.fail("its credential plugin "+p.config.Command+" requires interactive input", "use non-interactive credentials")
	}
	env := append([]string{}, p.connector.Env...)
	for _, e := range p.config.Env {
		env = append(env, e.Name+"="+e.Value)
	}
	if l, ok := parseEKS(p.config); ok {
		if _, err := driver.LookPath(env, p.config.Command); err != nil {
			return l.token(ctx, env)
		}
	}
	install := cmp.Or(p.config.InstallHint, "install the program that the kubeconfig names, or use a kubeconfig with a token")
	answer := driver.Head{Most: 1 << 20}
	command := driver.Command{
		Name: "log in to the cluster " + p.context + " with " + p.config.Command, Path: p.config.Command, Args: p.config.Args,
		Env: append(env, "KUBERNETES_EXEC_INFO="+string(p.request)), Stdout: &answer, Mask: p.connector.Mask,
		Grace: time.Second, ReadOnly: true, Install: install,
	}
	if err := command.Run(ctx); err != nil {
		return nil, err
	}
	var got auth.ExecCredential
	text, overflow := answer.Bytes()
	switch {
	case overflow != nil || json.Unmarshal(text, &got) != nil || got.Status == nil: // the text may be secret
		return nil, p.fail(p.config.Command+" returned no ExecCredential with a status", "upgrade the plugin")
	case got.APIVersion != p.config.APIVersion:
		return nil, p.fail(fmt.Sprintf("%s returned version %q, but the kubeconfig expects %q", p.config.Command,
			got.APIVersion, p.config.APIVersion), "write the kubeconfig again")
	case got.Status.Token == "" && got.Status.ClientCertificateData == "":
		return nil, p.fail(p.config.Command+" returned neither a token nor a certificate", "log in again")
	}
	return got.Status, nil
}

func (p *plugin) fail(detail, fix string) error {
	return &driver.Error{Op: "log in to the cluster " + p.context, Detail: detail, Fix: fix}
}
