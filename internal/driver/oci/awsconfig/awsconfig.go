// Package awsconfig configures the AWS SDK for one Unit. The SDK reads only the environment of the process, which all Units
// share, so this package turns the variables that a Unit overrides into options. The order of precedence is the SDK's own:
// access keys, then a web identity, then a profile.
package awsconfig

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Load is config.LoadDefaultConfig as if the variables of env ("NAME=value") were set in the process. An empty value unsets a
// variable. Options take precedence. Load selects credentials itself only if env changes a variable that selects them and no option
// names a profile. Otherwise the SDK's own choice is already right.
func Load(ctx context.Context, env []string, options ...func(*config.LoadOptions) error) (aws.Config, error) {
	process, err := config.NewEnvConfig()
	if err != nil {
		return aws.Config{}, err
	}
	vars := variables(env)
	id := vars.identity(process)
	checksums, err := vars.requestChecksums()
	if err != nil {
		return aws.Config{}, err
	}
	var assumeRole bool
	applyVariables := func(o *config.LoadOptions) error {
		vars.setLocations(o)
		o.RequestChecksumCalculation = cmp.Or(o.RequestChecksumCalculation, checksums)
		sameAsProcess := id == variables(nil).identity(process)
		if o.SharedConfigProfile != "" || sameAsProcess {
			return nil
		}
		o.SharedConfigProfile = id.profile
		switch {
		case id.keyID != "" && id.secret != "":
			o.Credentials = credentials.NewStaticCredentialsProvider(id.keyID, id.secret, id.token)
		case id.tokenFile != "":
			assumeRole = true // the provider needs an STS client, and so the loaded configuration
		default: // naming a profile makes the SDK ignore the credentials of the process
			o.SharedConfigProfile = cmp.Or(id.profile, config.DefaultSharedConfigProfile)
		}
		return nil
	}
	cfg, err := config.LoadDefaultConfig(ctx, append(slices.Clip(options), applyVariables)...)
	if err != nil {
		return aws.Config{}, err
	}
	cfg.ConfigSources = slices.Insert(cfg.ConfigSources, 0, any(vars)) // for GetServiceBaseEndpoint
	if assumeRole {
		cfg.Credentials = aws.NewCredentialsCache(stscreds.NewWebIdentityRoleProvider(sts.NewFromConfig(cfg), id.role,
			stscreds.IdentityTokenFile(id.tokenFile), func(o *stscreds.WebIdentityRoleOptions) { o.RoleSessionName = id.session }))
	}
	return cfg, nil
}

// variables are a Unit's environment variables, as NAME=value.
type variables []string

// An identity holds the variables that select credentials.
type identity struct{ keyID, secret, token, tokenFile, role, session, profile string }

// identity returns the values that select credentials. Those that the Unit does not set come from the process.
func (v variables) identity(process config.EnvConfig) identity {
	return identity{
		keyID:     v.get("AWS_ACCESS_KEY_ID", process.Credentials.AccessKeyID),
		secret:    v.get("AWS_SECRET_ACCESS_KEY", process.Credentials.SecretAccessKey),
		token:     v.get("AWS_SESSION_TOKEN", process.Credentials.SessionToken),
		tokenFile: v.get("AWS_WEB_IDENTITY_TOKEN_FILE", process.WebIdentityTokenFilePath),
		role:      v.get("AWS_ROLE_ARN", process.RoleARN),
		session:   v.get("AWS_ROLE_SESSION_NAME", process.RoleSessionName),
		profile:   v.get("AWS_PROFILE", process.SharedConfigProfile),
	}
}

// setLocations sets the region, the endpoint and the configuration files from the variables.
func (v variables) setLocations(o *config.LoadOptions) {
	o.Region = cmp.Or(o.Region, v.get("AWS_REGION", ""), v.get("AWS_DEFAULT_REGION", ""))
	o.BaseEndpoint = cmp.Or(o.BaseEndpoint, v.get("AWS_ENDPOINT_URL", ""))
	if file := v.get("AWS_CONFIG_FILE", ""); file != "" {
		o.SharedConfigFiles = []string{file}
	}
	if file := v.get("AWS_SHARED_CREDENTIALS_FILE", ""); file != "" {
		o.SharedCredentialsFiles = []string{file}
	}
}

// requestChecksums returns the Unit's choice of the requests that get a checksum. Some S3-compatible servers refuse the default.
func (v variables) requestChecksums() (aws.RequestChecksumCalculation, error) {
	const name = "AWS_REQUEST_CHECKSUM_CALCULATION"
	switch strings.ToLower(v.get(name, "")) {
	case "":
		return aws.RequestChecksumCalculationUnset, nil
	case "when_supported":
		return aws.RequestChecksumCalculationWhenSupported, nil
	case "when_required":
		return aws.RequestChecksumCalculationWhenRequired, nil
	}
	return aws.RequestChecksumCalculationUnset, errors.New(name + " must be when_supported or when_required")
}

// GetServiceBaseEndpoint is called by the SDK's clients for AWS_ENDPOINT_URL_<SERVICE>.
func (v variables) GetServiceBaseEndpoint(_ context.Context, service string) (string, bool, error) {
	endpoint := v.get("AWS_ENDPOINT_URL_"+strings.ToUpper(strings.ReplaceAll(service, " ", "_")), "")
	return endpoint, endpoint != "", nil
}

// get returns the value of a variable, or inherited if the Unit does not set it.
func (v variables) get(name, inherited string) string {
	if value, set := driver.Lookup(v, name); set {
		return value
	}
	return inherited
}
