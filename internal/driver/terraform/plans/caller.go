package plans

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
)

// callerSources are the data sources that return the identity which runs the tool.
var callerSources = []string{"aws_caller_identity", "azurerm_client_config", "azuread_client_config", "azapi_client_config",
	"google_client_openid_userinfo"}

// A caller holds the attributes of one of the callerSources. Its tenant, subscription and project are left out, because the identities
// that plan and deploy share them.
type caller struct {
	ARN       string `json:"arn"`
	UserID    string `json:"user_id"`
	AccountID string `json:"account_id"`
	ObjectID  string `json:"object_id"`
	ClientID  string `json:"client_id"`
	Email     string `json:"email"`
}

// assumedRole captures the partition, the account and the role of a session on AWS.
var assumedRole = regexp.MustCompile(`^arn:([^:]+):sts::(\d+):assumed-role/([^/]+)/`)

// patterns returns a regular expression for each name of the caller's principal.
func (c caller) patterns() (patterns []string) {
	uniqueID, _, _ := strings.Cut(c.UserID, ":") // a session's name follows
	for _, name := range []string{c.ARN, uniqueID, c.ObjectID, c.ClientID, c.Email} {
		namesAccount := name == c.AccountID || strings.HasSuffix(name, ":root")
		if name != "" && !namesAccount {
			patterns = append(patterns, regexp.QuoteMeta(name))
		}
	}
	if m := assumedRole.FindStringSubmatch(c.ARN); m != nil { // aws_iam_session_context returns the role, with its path
		patterns = append(patterns, regexp.QuoteMeta("arn:"+m[1]+":iam::"+m[2]+":role/")+`(?:[^\s",]+/)?`+regexp.QuoteMeta(m[3]))
	}
	return patterns
}

// readCallers reads the callerSources in prior_state, which has the data sources as the plan has read them.
func (p *Plan) readCallers(stream *jsonstream.Reader) error {
	return stream.Object("prior_state", func(key string) error {
		switch key {
		case "values", "root_module":
			return p.readCallers(stream)
		case "child_modules":
			return stream.Array(key, func() error { return p.readCallers(stream) })
		case "resources":
			return stream.Array(key, func() error { return p.readCaller(stream) })
		}
		return stream.Skip(key, nil)
	})
}

// readCaller reads one resource of a state. The tool prints its type before its values.
func (p *Plan) readCaller(stream *jsonstream.Reader) error {
	var resourceType string
	return stream.Object("a resource", func(key string) error {
		switch {
		case key == "type":
			return stream.Decode(&resourceType)
		case key == "values" && slices.Contains(callerSources, resourceType):
			var c caller
			err := stream.Decode(&c)
			p.principals = append(p.principals, c.patterns()...)
			return err
		}
		return stream.Skip(key, nil)
	})
}

// CallerValues returns the changed attributes and outputs of a Detailed plan whose new value has the principal that made the plan.
func (p *Plan) CallerValues(redact changeset.Redactor) (values []driver.CallerValue) {
	if len(p.principals) == 0 {
		return nil
	}
	// The role "shop" is not the role "shop-plan".
	names := strings.Join(slices.Compact(slices.Sorted(slices.Values(p.principals))), "|")
	principal := regexp.MustCompile(`(?:^|[^\w-])(?:` + names + `)(?:$|[^\w-])`)
	changes := slices.Clone(p.Resources)
	for _, name := range p.Changes.OutputNames {
		changes = append(changes, p.OutputChange(name, true))
	}
	for _, r := range changes {
		for _, attribute := range r.AttributesWith(principal.MatchString, redact) {
			values = append(values, driver.CallerValue{Address: redact(r.Address), Attribute: attribute})
		}
	}
	return values
}
