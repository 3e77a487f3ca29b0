package s3frontend

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/aws/smithy-go"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/awsconfig"
)

// hasCode reports whether an AWS error has one of the codes.
func hasCode(err error, codes ...string) bool {
	var apiErr smithy.APIError
	return errors.As(err, &apiErr) && slices.Contains(codes, apiErr.ErrorCode())
}

// awsError turns an error of the AWS SDK into a driver.Error with a remedy.
func (s *session) awsError(op string, err error) error {
	failure := &driver.Error{Op: op, Detail: err.Error(), Fix: "run again; completed steps are skipped", Err: err}
	if apiErr, ok := errors.AsType[smithy.APIError](err); ok {
		failure.Detail = "AWS answered " + apiErr.ErrorCode()
		if m := apiErr.ErrorMessage(); m != "" {
			failure.Detail += ": " + m
		}
	}
	switch {
	case hasCode(err, "RequestTimeTooSkewed", "RequestExpired"):
		failure.Fix = "set the clock of this machine: it differs too much from that of AWS"
	case hasCode(err, "AccessDenied", "Forbidden", "AccessDeniedException"):
		failure.Fix = "allow the job's role to call " + missingPermission(err)
	case awsconfig.IsExpired(err):
		failure.Fix = awsconfig.ExpiredFix
	case hasCode(err, "XAmzContentSHA256Mismatch"):
		failure.Fix = "for an S3-compatible server, set AWS_REQUEST_CHECKSUM_CALCULATION=when_required; otherwise run again"
	case hasCode(err, "NoSuchBucket"):
		failure.Fix = "create the bucket, or correct inputs.bucket"
	case hasCode(err, "NoSuchDistribution"):
		failure.Fix = "create the distribution, or correct inputs.distributionId"
	case hasCode(err, "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException"):
		failure.Fix = "set AWS_REGION to the region of the bucket"
	case hasCode(err, "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "InvalidClientTokenId"):
		failure.Fix = "give the job valid AWS credentials, for example with aws-actions/configure-aws-credentials"
	}
	failure.Detail = s.access.Redact(failure.Detail)
	return failure
}

// permissions holds the permissions of the operations that need one of another name.
var permissions = map[string]string{
	"ListObjectsV2":           "ListBucket",
	"HeadObject":              "GetObject",
	"CreateMultipartUpload":   "PutObject",
	"UploadPart":              "PutObject",
	"CompleteMultipartUpload": "PutObject",
	"DeleteObjects":           "DeleteObject",
}

// missingPermission returns the permission that a denied request needs.
func missingPermission(err error) string {
	request, ok := errors.AsType[*smithy.OperationError](err)
	if !ok {
		return "the operations that docs/reference/drivers/s3frontend.md lists"
	}
	return strings.ToLower(request.Service()) + ":" + cmp.Or(permissions[request.Operation()], request.Operation())
}
