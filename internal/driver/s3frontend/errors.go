package s3frontend

import (
	"errors"
	"slices"

	"github.com/aws/smithy-go"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// hasCode reports whether an AWS error has one of the codes.
func hasCode(err error, codes ...string) bool {
	var answer smithy.APIError
	return errors.As(err, &answer) && slices.Contains(codes, answer.ErrorCode())
}

// awsError adds a remedy to an AWS error.
func (s *session) awsError(op string, err error) error {
	e := &driver.Error{Op: op, Detail: err.Error(), Fix: "run again; completed steps are skipped", Err: err}
	var answer smithy.APIError
	if errors.As(err, &answer) {
		e.Detail = "AWS answered " + answer.ErrorCode()
		if m := answer.ErrorMessage(); m != "" {
			e.Detail += ": " + m
		}
	}
	switch {
	case hasCode(err, "RequestTimeTooSkewed", "RequestExpired"):
		e.Fix = "set the clock of this machine: it differs too much from that of AWS"
	case hasCode(err, "AccessDenied", "Forbidden", "AccessDeniedException"):
		e.Fix = "allow the job's role to call s3:ListBucket, s3:GetObject, s3:PutObject, s3:AbortMultipartUpload and s3:DeleteObject on the bucket, " +
			"and cloudfront:CreateInvalidation and cloudfront:GetInvalidation on the distribution"
	case hasCode(err, "NoSuchBucket"):
		e.Fix = "create the bucket, or correct inputs.bucket"
	case hasCode(err, "NoSuchDistribution"):
		e.Fix = "create the distribution, or correct inputs.distributionId"
	case hasCode(err, "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException"):
		e.Fix = "set AWS_REGION to the region of the bucket"
	case hasCode(err, "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "InvalidClientTokenId"):
		e.Fix = "give the job valid AWS credentials, for example with aws-actions/configure-aws-credentials"
	}
	e.Detail = s.access.Redact(e.Detail)
	return e
}
