package cluster

import (
	"encoding/base64"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// TestEKSToken is what "aws eks get-token" prints for the same login, where that is not installed.
func TestEKSToken(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDEXAMPLE")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "canary")
	t.Setenv("AWS_SESSION_TOKEN", "session")
	p := &plugin{connector: &Connector{Env: []string{"PATH=/nowhere"}}, context: "production", config: &clientcmdapi.ExecConfig{
		Command: "aws", Args: []string{"--region", "eu-central-1", "eks", "get-token", "--cluster-name", "shop", "--output", "json"},
		APIVersion: "client.authentication.k8s.io/v1beta1",
	}}
	token, err := p.Token()
	check(t, err)
	text, ok := strings.CutPrefix(token.AccessToken, "k8s-aws-v1.")
	signed, err := base64.RawURLEncoding.DecodeString(text)
	if !ok || err != nil {
		t.Fatalf("got %s, %v", token.AccessToken, err)
	}
	u, err := url.Parse(string(signed))
	check(t, err)
	got, want := map[string]string{"host": u.Host}, map[string]string{
		"host": "sts.eu-central-1.amazonaws.com", "Action": "GetCallerIdentity", "Version": "2011-06-15",
		"X-Amz-Algorithm": "AWS4-HMAC-SHA256", "X-Amz-Expires": "60", "X-Amz-SignedHeaders": "host;x-k8s-aws-id", "X-Amz-Security-Token": "session",
	}
	for name := range u.Query() {
		if name != "X-Amz-Date" && name != "X-Amz-Credential" && name != "X-Amz-Signature" {
			got[name] = u.Query().Get(name)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the signed question (-want +got):\n%s", diff)
	}
	if left := time.Until(token.Expiry); left < 10*time.Minute || left > 15*time.Minute {
		t.Errorf("it is kept for %s, but EKS takes it for 15 minutes", left)
	}
}

func TestParseEKS(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]eksLogin{
		"--region eu-west-1 eks get-token --cluster-name shop --output json":     {cluster: "shop", region: "eu-west-1"},
		"eks get-token --cluster-name shop --role-arn arn:aws:iam::1:role/admin": {cluster: "shop", role: "arn:aws:iam::1:role/admin", profile: "prod"},
		"eks get-token --cluster-id x":                                           {},
		"eks update-kubeconfig --name x":                                         {},
		"sts get-token --cluster-name x":                                         {},
		"eks get-token --cluster-name x y":                                       {},
	} {
		got, ok := parseEKS(&clientcmdapi.ExecConfig{Command: "/usr/bin/aws", Args: strings.Fields(args), Env: []clientcmdapi.ExecEnvVar{{Name: "AWS_PROFILE", Value: want.profile}}})
		if ok != (want.cluster != "") || ok && got != want {
			t.Errorf("%s: want %+v, got %+v, %t", args, want, got, ok)
		}
	}
}
