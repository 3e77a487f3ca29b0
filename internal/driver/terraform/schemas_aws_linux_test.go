package terraform_test

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
)

const awsProviders = `
provider "aws" {
  region                  = "us-east-1"
  skip_metadata_api_check = true
}
provider "aws" {
  alias                   = "west"
  region                  = "eu-west-1"
  skip_metadata_api_check = true
}
`

// hack/suites/schema-cache.sh provides the AWS provider, and a mock of AWS on loopback.
func TestSchemaCacheKeepsPlansOfAWS(t *testing.T) {
	t.Parallel()
	hosttest.Full(t)
	mirror, endpoint := os.Getenv("GITOPSCTR_TEST_AWS_PROVIDER"), os.Getenv("GITOPSCTR_TEST_AWS_ENDPOINT")
	if mirror == "" || !strings.HasPrefix(endpoint, "http://127.0.0.1:") {
		hosttest.Missing(t, "run hack/suites/schema-cache.sh")
	}
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		name := strings.NewReplacer("/", "-", "_", "-").Replace(t.Name())
		head := backendBlock + requireProvider("aws") + awsProviders + fmt.Sprintf("locals { name = %q }\n", name)
		f := newCacheFixture(t, tool, schemacache.DefaultMinSize, map[string]string{"main.tf": head + `
resource "aws_ssm_parameter" "old" {
  name           = local.name
  type           = "String"
  insecure_value = "one"
}
resource "aws_cloudwatch_log_group" "forgotten" {
  provider = aws.west
  name     = local.name
}
resource "aws_ecr_repository" "only_in_state" { name = lower(local.name) }
`}, mirrorSetting(t, mirror), "AWS_ENDPOINT_URL="+endpoint, "AWS_EC2_METADATA_DISABLED=true", "AWS_ACCESS_KEY_ID=testing",
			"AWS_SECRET_ACCESS_KEY=testingtesting", "AWS_CONFIG_FILE=/dev/null", "AWS_SHARED_CREDENTIALS_FILE=/dev/null")
		mustReconcile(t, f.cached, f.fresh())

		f.write(map[string]string{
			"main.tf": head + `
resource "aws_ssm_parameter" "new" {
  name           = local.name
  type           = "String"
  insecure_value = "two"
}
moved {
  from = aws_ssm_parameter.old
  to   = aws_ssm_parameter.new
}
removed {
  from = aws_cloudwatch_log_group.forgotten
  lifecycle { destroy = false }
}
import {
  to = module.west.aws_cloudwatch_log_group.imported
  id = local.name
}
module "west" {
  source    = "../child"
  providers = { aws = aws.west }
  name      = local.name
}
data "aws_region" "here" {}
output "regions" { value = "${data.aws_region.here.region} ${module.west.region} ${provider::aws::arn_parse(aws_ssm_parameter.new.arn).service}" }
`,
			"../child/main.tf": requireProvider("aws") + `
variable "name" {}
resource "aws_cloudwatch_log_group" "imported" { name = var.name }
data "aws_region" "here" {}
output "region" { value = data.aws_region.here.region }
`})
		f.comparePlans("us-east-1 eu-west-1 ssm", "moved from aws_ssm_parameter.old", "imported will be imported",
			"aws_cloudwatch_log_group.forgotten will", "aws_ecr_repository.only_in_state will be destroyed")
		if strings.Contains(f.Log.String(), repeated) {
			t.Errorf("the cache failed:\n%s", f.Log)
		}

		// The providers of the cache are children of this process.
		u := f.fresh()
		var usedCache bool
		f.Log.on = "Refreshing state"
		f.Log.do = onceLine(func() { usedCache = hasChild(t, "terraform-provider-aws") })
		mustReconcile(t, f.cached, u)
		if !usedCache {
			t.Errorf("the cache was not used:\n%s", f.Log)
		}
		f.expectSettled()
	})
}

func hasChild(t *testing.T, program string) bool {
	t.Helper()
	children, err := exec.CommandContext(t.Context(), "ps", "-ww", "-o", "args=", "--ppid", strconv.Itoa(os.Getpid())).Output()
	return err == nil && strings.Contains(string(children), program)
}
