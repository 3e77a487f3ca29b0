package s3frontend

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/service/cloudfront"
	"github.com/aws/aws-sdk-go-v2/service/cloudfront/types"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	// invalidationTimeout limits the wait for an invalidation. It allows 30 polls, 20 seconds apart.
	invalidationTimeout = 10 * time.Minute
	// cloudFrontAttempts is the least number of attempts of a request. CloudFront is sometimes overloaded for longer than the SDK's three
	// attempts last, and by then the new files are live.
	cloudFrontAttempts = 10
)

// invalidate invalidates the whole site in CloudFront and waits for that to finish.
//
// CloudFront returns an existing invalidation if its caller reference is used again. That may have completed before the last change
// of the bucket, also one by a failed run. Each call therefore has a reference of its own, which only the retries of its request share.
func (s *session) invalidate(ctx context.Context) error {
	if s.spec.Inputs.Distribution == "" {
		return nil
	}
	client := cloudfront.NewFromConfig(s.aws, func(o *cloudfront.Options) {
		o.RetryMaxAttempts = max(o.RetryMaxAttempts, cloudFrontAttempts)
		o.Retryer = retry.AddWithMaxBackoffDelay(o.Retryer, s.cloudFrontPause())
	})
	reference := s.unit.UID + "-" + s.unit.DesiredRevision + "-" + rand.Text()
	op := "invalidate CloudFront distribution " + s.spec.Inputs.Distribution
	out, err := client.CreateInvalidation(ctx, &cloudfront.CreateInvalidationInput{
		DistributionId: &s.spec.Inputs.Distribution,
		InvalidationBatch: &types.InvalidationBatch{
			CallerReference: &reference, Paths: &types.Paths{Quantity: aws.Int32(1), Items: []string{"/*"}},
		},
	})
	if err != nil {
		return s.awsError(op, err)
	}
	if out.Invalidation == nil || aws.ToString(out.Invalidation.Id) == "" {
		return &driver.Error{Op: op, Detail: "AWS returned no id of the invalidation", Fix: "run again"}
	}
	return s.awaitInvalidation(ctx, client, *out.Invalidation.Id)
}

// invalidateRemoved invalidates the site again after objects were removed, because a request since the first invalidation may have
// cached one. An asset may stay in the cache, where it serves only the pages that are still open.
func (s *session) invalidateRemoved(ctx context.Context, removed []object) error {
	if !slices.ContainsFunc(removed, func(o object) bool { return !s.isAsset(o.Key) }) {
		return nil
	}
	return s.invalidate(ctx)
}

// cloudFrontPause returns the interval between polls, which is also the longest wait before a retry.
func (s *session) cloudFrontPause() time.Duration {
	return cmp.Or(s.driver.options.Pause, 20*time.Second)
}

func (s *session) awaitInvalidation(ctx context.Context, client *cloudfront.Client, id string) error {
	s.access.Logf("INVALIDATE %s: waiting for %s", s.spec.Inputs.Distribution, id)
	pause := s.cloudFrontPause()
	waiter := cloudfront.NewInvalidationCompletedWaiter(client, func(o *cloudfront.InvalidationCompletedWaiterOptions) {
		o.MinDelay = pause
		o.MaxDelay = pause
	})
	err := waiter.Wait(ctx, &cloudfront.GetInvalidationInput{DistributionId: &s.spec.Inputs.Distribution, Id: &id}, invalidationTimeout)
	if err != nil {
		return s.awsError(fmt.Sprintf("wait for the invalidation %s of CloudFront distribution %s", id, s.spec.Inputs.Distribution), err)
	}
	return nil
}
