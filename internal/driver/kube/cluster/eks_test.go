package cluster

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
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

// The arguments are those that "aws eks update-kubeconfig --role-arn" writes.
func TestEKSTokenOfARole(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/admin"
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.PostFormValue("RoleArn") != role || r.PostFormValue("RoleSessionName") != "EKSGetTokenAuth" {
			t.Errorf("want the role and the session name of the aws program, got %v", r.PostForm)
		}
		_, _ = fmt.Fprint(w, "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>AKIDROLE</AccessKeyId>"+
			"<SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>"+
			"</Credentials></AssumeRoleResult></AssumeRoleResponse>")
	}))
	defer sts.Close()
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDEXAMPLE")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "canary")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	p := &plugin{connector: &Connector{Env: []string{"PATH=/nowhere", "AWS_ENDPOINT_URL=" + sts.URL}}, config: &clientcmdapi.ExecConfig{
		Command: "aws", Args: strings.Fields("--region eu-central-1 eks get-token --cluster-name shop --output json --role " + role)}}
	token, err := p.Token()
	check(t, err)
	signed, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(token.AccessToken, "k8s-aws-v1."))
	check(t, err)
	if !strings.Contains(string(signed), "X-Amz-Credential=AKIDROLE") {
		t.Errorf("want a request that the role has signed, got %s", signed)
	}
}

func TestParseEKS(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]eksLogin{
		"--region eu-west-1 eks get-token --cluster-name shop --output json":     {cluster: "shop", region: "eu-west-1"},
		"eks get-token --cluster-name shop --role-arn arn:aws:iam::1:role/admin": {cluster: "shop", role: "arn:aws:iam::1:role/admin", profile: "prod"},
		"eks get-token --cluster-name shop --role arn:aws:iam::1:role/admin":     {cluster: "shop", role: "arn:aws:iam::1:role/admin"},
		"eks get-token --cluster-id outpost":                                     {cluster: "outpost"},
		"eks get-token --cluster-name x --query status":                          {},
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
