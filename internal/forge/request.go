package forge

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/google/go-github/v94/github"
)

// request calls a path below the repository and decodes the response into out. It returns the next page of a list, or 0.
func (r *Repository) request(ctx context.Context, op, method, path string, body, out any) (next int, err error) {
	err = r.do(ctx, op, safety(method != http.MethodPost), func() (*github.Response, error) {
		req, err := r.client.NewRequest(ctx, method, fmt.Sprintf("repos/%s/%s/%s", r.owner, r.name, path), body)
		if err != nil {
			return nil, err
		}
		resp, err := r.client.Do(req, out)
		if err != nil {
			return resp, err
		}
		next = resp.NextPage
		return resp, nil
	})
	return next, err
}

func (r *Repository) get(ctx context.Context, op, path string, out any) (next int, err error) {
	return r.request(ctx, op, http.MethodGet, path, nil, out)
}

// query sends a GraphQL query and decodes its result into data.
func (r *Repository) query(ctx context.Context, op, query string, variables map[string]string, data any) error {
	body := struct {
		Query     string            `json:"query"`
		Variables map[string]string `json:"variables,omitempty"`
	}{query, variables}
	answer := struct {
		Errors []struct{ Message string }
		Data   any
	}{Data: data}
	err := r.do(ctx, op, retryable, func() (*github.Response, error) {
		req, err := r.client.NewRequest(ctx, http.MethodPost, "graphql", body)
		if err != nil {
			return nil, err
		}
		req.URL = req.URL.JoinPath("../../graphql") // /graphql on github.com, /api/graphql beside /api/v3 on Enterprise Server
		return r.client.Do(req, &answer)
	})
	if err != nil {
		return err
	}
	if len(answer.Errors) > 0 {
		return &Error{Op: op, Status: http.StatusOK, Message: answer.Errors[0].Message}
	}
	return nil
}

const pageSize = 100

// list visits each item of a paginated list once, until visit returns false. A page without a new item ends the list, because a
// forge without pagination returns the same items for every page.
func list[T any, ID comparable](ctx context.Context, r *Repository, op, path string, query url.Values, id func(T) ID, visit func(T) bool) error {
	query.Set("per_page", strconv.Itoa(pageSize))
	seen := map[ID]bool{}
	for page := 1; ; {
		query.Set("page", strconv.Itoa(page))
		var items []T
		next, err := r.get(ctx, op, path+"?"+query.Encode(), &items)
		if err != nil {
			return err
		}
		before := len(seen)
		for _, item := range items {
			if !seen[id(item)] && !visit(item) {
				return nil
			}
			seen[id(item)] = true
		}
		if next == 0 || len(seen) == before {
			return nil
		}
		page = next
	}
}
