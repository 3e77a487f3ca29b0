package inspect

import (
	"context"
	"net/url"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Endpoints returns the URLs among the recorded results of a run's Units, so that a report can link to them. It skips URLs that may
// contain a secret. If partition is not "", it considers only the Units of that partition.
func (r *Reader) Endpoints(ctx context.Context, t environment.Target, partition string, units []report.UnitResult) ([]report.Endpoint, error) {
	view, err := r.Environments.View(ctx, t)
	if err != nil {
		return nil, err
	}
	var endpoints []report.Endpoint
	for _, result := range units {
		u := view.State.Unit(result.Unit)
		if u == nil || u.Metadata.Deletion != nil {
			continue
		}
		if partition != "" && view.State.Roots.PartitionOf(u) != partition {
			continue
		}
		receipt, err := view.State.Receipt(u.Name)
		if err != nil {
			return nil, err
		}
		if receipt == nil || !receipt.Current(u.Blob) {
			// Skip a Receipt of an older document. Its source may have had other sensitive outputs than the current one.
			continue
		}
		r.Runner.Secrets.RedactRecorded(ctx, view.State, u.Name)
		for _, pointer := range receipt.Result.Find(func(n *document.Node) bool { return isPublicURL(n.Str()) }) {
			value, _ := receipt.Result.At(pointer) // Find has returned it
			if text := value.Str(); r.Redact(text) == text {
				name := strings.TrimPrefix(strings.TrimPrefix(pointer, "/outputs/"), "/")
				endpoints = append(endpoints, report.Endpoint{Unit: u.Name, Name: r.Redact(name), URL: text})
			}
		}
	}
	return endpoints, nil
}

// isPublicURL accepts web addresses without a user, parameters or a fragment, any of which may be a credential.
func isPublicURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	return isHTTP && u.Host != "" && !strings.ContainsAny(text, "@?#;= ")
}
