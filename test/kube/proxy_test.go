package kube

import (
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"

	"k8s.io/client-go/rest"
)

// proxy returns a handler that forwards requests to the API server as its administrator.
//
// It has a connection of its own. Without a dialer, client-go shares one HTTP/2 connection among all clients in this process. The
// API server closes that connection when another test sends a wrong token, and a proxy cannot send a request's body a second time.
func (c *cluster) proxy() http.Handler {
	c.t.Helper()
	target, err := url.Parse(c.config.Host)
	check(c.t, err)
	config := rest.CopyConfig(c.config)
	config.Dial = new(net.Dialer).DialContext
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(config)
	check(c.t, err)
	return proxy
}

// behind puts a handler before the API server, and returns a kubeconfig that leads there.
func (c *cluster) behind(handler func(http.Handler) http.Handler) string {
	c.t.Helper()
	server := httptest.NewServer(handler(c.proxy()))
	c.t.Cleanup(server.Close)
	file := filepath.Join(c.t.TempDir(), "kubeconfig")
	check(c.t, os.WriteFile(file, []byte("apiVersion: v1\nkind: Config\nclusters: [{name: a, cluster: {server: "+server.URL+"}}]\n"+
		"contexts: [{name: admin, context: {cluster: a, user: admin}}]\nusers: [{name: admin, user: {}}]\ncurrent-context: admin\n"), 0o600))
	return file
}
