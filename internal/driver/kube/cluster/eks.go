package cluster

import (
	"context"
	"encoding/base64"
	"path/filepath"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	smithyhttp "github.com/aws/smithy-go/transport/http"
	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auth "k8s.io/client-go/pkg/apis/clientauthentication/v1"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/awsconfig"
)

// eksTokenLife is the lifetime of an EKS token, less a minute.
const eksTokenLife = 14 * time.Minute

// eksSessionName is the name under which the aws program assumes a role. Trust policies and the cluster's user names may depend on it.
const eksSessionName = "EKSGetTokenAuth"

// An eksLogin holds the arguments of "aws eks get-token". EKS kubeconfigs run that command, but the Action's image has no aws
// program, so this package can build the token itself.
type eksLogin struct{ cluster, region, role, profile string }

// parseEKS reads the command of a credential plugin; ok is false for any other than "aws eks get-token".
func parseEKS(c *clientcmdapi.ExecConfig) (parsed eksLogin, ok bool) {
	if filepath.Base(c.Command) != "aws" {
		return parsed, false
	}
	flags := pflag.NewFlagSet("aws", pflag.ContinueOnError)
	flags.StringVar(&parsed.region, "region", "", "")
	flags.StringVar(&parsed.profile, "profile", "", "")
	flags.StringVar(&parsed.role, "role-arn", "", "")
	flags.StringVar(&parsed.role, "role", "", "") // update-kubeconfig writes this abbreviation
	flags.StringVar(&parsed.cluster, "cluster-name", "", "")
	flags.StringVar(&parsed.cluster, "cluster-id", "", "") // for a cluster on Outposts
	flags.String("output", "", "")
	if flags.Parse(c.Args) != nil || parsed.cluster == "" || !slices.Equal(flags.Args(), []string{"eks", "get-token"}) {
		return parsed, false
	}
	for _, e := range c.Env {
		if e.Name == "AWS_PROFILE" && parsed.profile == "" {
			parsed.profile = e.Value
		}
	}
	return parsed, true
}

// token builds the same token as the command: a presigned GetCallerIdentity request.
func (l eksLogin) token(ctx context.Context, env []string) (*auth.ExecCredentialStatus, error) {
	fail := func(err error) (*auth.ExecCredentialStatus, error) {
		fix := "give the job AWS credentials, for example with aws-actions/configure-aws-credentials"
		if awsconfig.IsExpired(err) {
			fix = awsconfig.ExpiredFix
		}
		return nil, &driver.Error{Op: "log in to the EKS cluster " + l.cluster, Detail: err.Error(), Fix: fix, Err: err}
	}
	var options []func(*config.LoadOptions) error
	if l.region != "" {
		options = append(options, config.WithRegion(l.region))
	}
	if l.profile != "" {
		options = append(options, config.WithSharedConfigProfile(l.profile))
	}
	cfg, err := awsconfig.Load(ctx, env, options...)
	if err != nil {
		return fail(err)
	}
	if l.role != "" {
		cfg.Credentials = stscreds.NewAssumeRoleProvider(sts.NewFromConfig(cfg), l.role, func(o *stscreds.AssumeRoleOptions) {
			o.RoleSessionName = eksSessionName
		})
	}
	signed, err := sts.NewPresignClient(sts.NewFromConfig(cfg)).PresignGetCallerIdentity(ctx, &sts.GetCallerIdentityInput{},
		func(o *sts.PresignOptions) {
			o.ClientOptions = append(o.ClientOptions, func(o *sts.Options) {
				o.APIOptions = append(o.APIOptions, smithyhttp.SetHeaderValue("x-k8s-aws-id", l.cluster),
					smithyhttp.SetHeaderValue("X-Amz-Expires", "60"))
			})
		})
	if err != nil {
		return fail(err)
	}
	until := metav1.NewTime(time.Now().Add(eksTokenLife))
	return &auth.ExecCredentialStatus{Token: "k8s-aws-v1." + base64.RawURLEncoding.EncodeToString([]byte(signed.URL)),
		ExpirationTimestamp: &until}, nil
}
