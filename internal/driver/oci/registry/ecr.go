package registry

import (
	"context"
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/ecr"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/awsconfig"
)

// An ecrHost is the parsed name of an ECR registry.
type ecrHost struct {
	region    string
	fips      bool
	dualStack bool
}

// ecrEndpoint matches the service and its region, such as eu-west-1, us-gov-west-1 or eusc-de-east-1.
const ecrEndpoint = `ecr(-fips)?\.((?:[a-z]{2}(?:-gov)?|eusc-[a-z]{2})-[a-z]+-[0-9])`

var (
	ecrIPv4      = regexp.MustCompile(`^[0-9]{12}\.dkr\.` + ecrEndpoint + `\.amazonaws\.(?:com|com\.cn|eu)$`)
	ecrDualStack = regexp.MustCompile(`^[0-9]{12}\.dkr-` + ecrEndpoint + `\.on\.(?:aws|amazonwebservices\.com\.cn)$`)
)

func parseECRHost(host string) (ecrHost, bool) {
	for _, pattern := range []*regexp.Regexp{ecrIPv4, ecrDualStack} {
		if m := pattern.FindStringSubmatch(host); m != nil {
			return ecrHost{region: m[2], fips: m[1] != "", dualStack: pattern == ecrDualStack}, true
		}
	}
	return ecrHost{}, false
}

// ECRRegion returns the AWS region of an ECR registry. ok is false if host is not an ECR registry.
func ECRRegion(host string) (region string, ok bool) {
	h, ok := parseECRHost(host)
	return h.region, ok
}

// AWS returns the configuration of the AWS SDK for the Session's variables.
func (s *Session) AWS(ctx context.Context) (aws.Config, error) { return s.client.loadAWS(ctx, "") }

func (c *Client) loadAWS(ctx context.Context, region string) (aws.Config, error) {
	if c.options.AWS != nil {
		return c.options.AWS(ctx, region)
	}
	return awsconfig.Load(ctx, c.options.Env, config.WithRegion(region))
}

// ecrLogin gets a temporary registry password from AWS.
func (c *Client) ecrLogin(ctx context.Context, host string) (login, error) {
	h, _ := parseECRHost(host) // the caller has checked that it is an ECR host
	fail := func(detail string, err error) (login, error) {
		if awsconfig.IsExpired(err) {
			return login{}, credentialError(host, detail, awsconfig.ExpiredFix, err)
		}
		return login{}, credentialError(host, detail,
			"give the job AWS credentials that may call ecr:GetAuthorizationToken, for example with aws-actions/configure-aws-credentials", err)
	}
	cfg, err := c.loadAWS(ctx, h.region)
	if err != nil {
		return fail(err.Error(), err)
	}
	client := ecr.NewFromConfig(cfg, func(o *ecr.Options) {
		if h.dualStack && o.BaseEndpoint == nil { // the runner may have IPv6 only
			o.EndpointOptions.UseDualStackEndpoint = aws.DualStackEndpointStateEnabled
		}
		if h.fips {
			o.EndpointOptions.UseFIPSEndpoint = aws.FIPSEndpointStateEnabled
		}
	})
	out, err := client.GetAuthorizationToken(ctx, &ecr.GetAuthorizationTokenInput{})
	if err != nil {
		return fail(err.Error(), err)
	}
	if len(out.AuthorizationData) == 0 {
		return fail("AWS returned no authorization", nil)
	}
	token, err := base64.StdEncoding.DecodeString(aws.ToString(out.AuthorizationData[0].AuthorizationToken))
	if err != nil {
		return fail("AWS returned an authorization that is not base64", nil)
	}
	username, password, _ := strings.Cut(string(token), ":")
	if password == "" {
		return fail("AWS returned an empty password", nil)
	}
	return basicLogin(username, password, fmt.Sprintf("aws-ecr via %s (region %s)", awsSource(c.options.Env), h.region)), nil
}

// awsSource describes, for the log, the source of credentials that the SDK's default chain uses.
func awsSource(env []string) string {
	if profile, _ := driver.Lookup(env, "AWS_PROFILE"); profile != "" {
		return fmt.Sprintf("AWS_PROFILE %q", profile)
	}
	for _, name := range []string{"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ACCESS_KEY_ID"} {
		if value, _ := driver.Lookup(env, name); value != "" {
			return name
		}
	}
	return "the default chain"
}
