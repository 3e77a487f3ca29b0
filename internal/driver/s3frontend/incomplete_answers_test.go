package s3frontend_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

// answeringClient answers the requests whose URL contains part with status 200 and a body.
type answeringClient struct {
	aws.HTTPClient
	part, body string
}

func (a answeringClient) Do(r *http.Request) (*http.Response, error) {
	if !strings.Contains(r.URL.String(), a.part) {
		return a.HTTPClient.Do(r)
	}
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(a.body))}, nil
}

func (f *fixture) changeAWSConfig(change func(*aws.Config)) {
	load := f.options.AWS
	f.options.AWS = func(ctx context.Context, region string) (aws.Config, error) {
		config, err := load(ctx, region)
		change(&config)
		return config, err
	}
}

func TestPublicationNamesAnIncompleteAnswerOrConfiguration(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		prepare func(*fixture)
		failure string
	}{
		"nothing is missing": {prepare: func(*fixture) {}},
		"the region":         {func(f *fixture) { f.changeAWSConfig(func(c *aws.Config) { c.Region = "" }) }, "it names no region; set AWS_REGION"},
		"the site's page":    {func(f *fixture) { f.site.Config.Handler = http.NotFoundHandler() }, "it answers 404 Not Found"},
		"the invalidation's ID": {func(f *fixture) {
			f.changeAWSConfig(func(c *aws.Config) { c.HTTPClient = answeringClient{c.HTTPClient, "/invalidation", "<Invalidation/>"} })
		}, "AWS returned no id of the invalidation"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			test.prepare(f)
			_, err := f.reconcile(f.bundle(release("app-1.js")))
			if (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
				t.Errorf("want the error %q, got %v", test.failure, err)
			}
		})
	}
}

// S3 reports the objects that it did not delete in a response with status 200.
func TestTeardownFailsIfObjectsStay(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(map[string]string{"index.html": "1"})
	f.deploy(f.plainSite(uri, ""))
	permitted := s3frontend.New(f.options)
	f.changeAWSConfig(func(c *aws.Config) {
		c.HTTPClient = answeringClient{c.HTTPClient, "?delete",
			"<DeleteResult><Error><Key>index.html</Key><Code>AccessDenied</Code><Message>no</Message></Error></DeleteResult>"}
	})
	_, err := s3frontend.New(f.options).Destroy(t.Context(), f.plainSite(uri, ""))
	if want := "the first is index.html: AccessDenied: no; allow the job's role to call s3:DeleteObject"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("want an error with %q, got %v", want, err)
	}
	if _, err := permitted.Destroy(t.Context(), f.plainSite(uri, "")); err != nil || len(f.objects()) > 0 {
		t.Errorf("want an empty bucket with the permission, got %v and %v", f.objects(), err)
	}
}

// A plan tolerates a bucket that it cannot read, but must not take its own cancellation for that.
func TestCancelledPlansFail(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(map[string]string{"index.html": "1"})
	f.deploy(f.plainSite(uri, ""))
	f.intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(http.StatusForbidden)
		return true
	})
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	d := s3frontend.New(f.options)
	for name, plan := range map[string]func(context.Context, driver.Unit) (driver.Plan, error){"publication": d.Plan, "teardown": d.PlanTeardown} {
		if got, err := plan(t.Context(), f.plainSite(uri, "")); err != nil || !got.Changes.Any() {
			t.Errorf("%s without access: want a plan with changes, got %+v and %v", name, got, err)
		}
		if _, err := plan(cancelled, f.plainSite(uri, "")); !errors.Is(err, context.Canceled) {
			t.Errorf("%s: want context.Canceled, got %v", name, err)
		}
	}
}
