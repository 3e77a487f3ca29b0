package awsconfig

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
)

func TestUnitsUseTheirOwnAccounts(t *testing.T) {
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("RoleArn") != "unit-role" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		_, _ = io.WriteString(w, `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>2999-01-01T00:00:00Z</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
	}))
	defer sts.Close()
	file := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(file, []byte("[prod]\naws_access_key_id=profile\naws_secret_access_key=s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL": sts.URL, "AWS_REGION": "us-east-1", "AWS_PROFILE": "",
		"AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull, "AWS_ACCESS_KEY_ID": "job", "AWS_SECRET_ACCESS_KEY": "s",
	} {
		t.Setenv(name, value)
	}
	for _, tc := range []struct {
		want, profile string
		env           []string
	}{
		{"job us-east-1", "", nil},
		{"unit eu-west-1", "", []string{"AWS_ACCESS_KEY_ID=unit", "AWS_REGION=eu-west-1"}},
		{"profile us-east-1", "", []string{"AWS_ACCESS_KEY_ID=", "AWS_PROFILE=prod", "AWS_SHARED_CREDENTIALS_FILE=" + file}},
		{"profile us-east-1", "prod", []string{"AWS_ACCESS_KEY_ID=unit", "AWS_SHARED_CREDENTIALS_FILE=" + file}},
		{"role us-east-1", "", []string{"AWS_ACCESS_KEY_ID=", "AWS_ROLE_ARN=unit-role", "AWS_WEB_IDENTITY_TOKEN_FILE=" + file}},
	} {
		cfg, err := Load(t.Context(), tc.env, config.WithSharedConfigProfile(tc.profile))
		if err != nil {
			t.Fatal(err)
		}
		keys, err := cfg.Credentials.Retrieve(t.Context())
		if got := keys.AccessKeyID + " " + cfg.Region; err != nil || got != tc.want {
			t.Errorf("%v: want %s, got %s, %v", tc.env, tc.want, got, err)
		}
	}
	if _, err := Load(t.Context(), []string{"AWS_ACCESS_KEY_ID="}); err == nil {
		t.Error("a Unit that unsets the job's keys must not fall back to them")
	}
}

func TestUnitsChooseTheirOwnChecksums(t *testing.T) {
	const variable = "AWS_REQUEST_CHECKSUM_CALCULATION"
	for name, value := range map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_PROFILE": "", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
	} {
		t.Setenv(name, value)
	}
	for _, tc := range []struct {
		job  string
		unit []string
		want aws.RequestChecksumCalculation
	}{
		{"", nil, aws.RequestChecksumCalculationWhenSupported},
		{"when_required", nil, aws.RequestChecksumCalculationWhenRequired},
		{"", []string{variable + "=when_required"}, aws.RequestChecksumCalculationWhenRequired},
		{"when_required", []string{variable + "=WHEN_SUPPORTED"}, aws.RequestChecksumCalculationWhenSupported},
	} {
		t.Setenv(variable, tc.job)
		if cfg, err := Load(t.Context(), tc.unit); err != nil || cfg.RequestChecksumCalculation != tc.want {
			t.Errorf("%q in the job and %q in the Unit: want %v, got %v, %v", tc.job, tc.unit, tc.want, cfg.RequestChecksumCalculation, err)
		}
	}
	if _, err := Load(t.Context(), []string{variable + "=never"}); err == nil {
		t.Error("want an error for an unknown value")
	}
}
