package s3frontend

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/cloudfront"
	"github.com/aws/aws-sdk-go-v2/service/cloudfront/types"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	// invalidationTimeout limits the wait for an invalidation. It allows 30 polls, 20 seconds apart.
	invalidationTimeout = 10 * time.Minute
	// maxRepeats bounds the invalidations of one desired revision.
	maxRepeats = 50
)

// invalidate invalidates the whole site in CloudFront and waits for that to finish. changed reports whether this run changed files.
//
// CloudFront identifies an invalidation by a caller reference, and returns the existing one if the reference is used again. Ours is
// derived from the Unit and the desired revision, so a repeated run starts no second invalidation. But one that has already
// completed cannot cover the files that this run changed. invalidate then tries the reference with the suffixes -2, -3 and so on.
func (s *session) invalidate(ctx context.Context, changed bool) error {
	if s.spec.Inputs.Distribution == "" {
		return nil
	}
	client := cloudfront.NewFromConfig(s.aws)
	reference := s.unit.UID + "-" + s.unit.DesiredRevision
	op := "invalidate CloudFront distribution " + s.spec.Inputs.Distribution
	for repeat := 1; ; repeat++ {
		name := reference
		if repeat > 1 {
			name = fmt.Sprintf("%s-%d", reference, repeat)
		}
		out, err := client.CreateInvalidation(ctx, &cloudfront.CreateInvalidationInput{
			DistributionId: &s.spec.Inputs.Distribution,
			InvalidationBatch: &types.InvalidationBatch{
				CallerReference: &name, Paths: &types.Paths{Quantity: aws.Int32(1), Items: []string{"/*"}},
			},
		})
		if err != nil {
			return s.awsError(op, err)
		}
		if out.Invalidation == nil || aws.ToString(out.Invalidation.Id) == "" {
			return &driver.Error{Op: op, Detail: "AWS returned no id of the invalidation", Fix: "run again"}
		}
		completed := aws.ToString(out.Invalidation.Status) == "Completed"
		if completed && changed && repeat < maxRepeats {
			continue
		}
		return s.awaitInvalidation(ctx, client, *out.Invalidation.Id)
	}
}

func (s *session) awaitInvalidation(ctx context.Context, client *cloudfront.Client, id string) error {
	s.access.Logf("INVALIDATE %s: waiting for %s", s.spec.Inputs.Distribution, id)
	pause := cmp.Or(s.driver.options.Pause, 20*time.Second)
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
