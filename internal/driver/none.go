package driver

import (
	"context"
	"embed"
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
)

// The empty implementations of a Unit's services. They know nothing, record nothing and refuse nothing, except that NoDecrypter cannot
// decrypt.
var (
	NoDecrypter    Decrypter     = none{}
	NoSource       Source        = none{}
	NoHistory      History       = none{}
	NoNeighborhood Neighborhood  = none{}
	NoGuards       Guards        = none{}
	NoReviewer     Reviewer      = none{}
	NoVersions     VersionKeeper = none{}
	NoJournal      Journal       = none{}
	NoScheduler    Scheduler     = none{}
)

type none struct{}

func (none) Decrypt(_ context.Context, name string, _ SopsFormat, _ []byte) ([]byte, error) {
	return nil, &Error{Op: "decrypt " + name, Detail: "SOPS files cannot be decrypted in this operation"}
}

func (none) RedactDecryptedFiles(context.Context, map[string][]byte, FileRedaction) map[string]error {
	return nil
}

func (none) AttachGit(context.Context, GitLink) (func(), error)     { return func() {}, nil }
func (none) Commit() (fs.FS, error)                                 { return embed.FS{}, nil }
func (none) LackedBuildResults(context.Context, string) []string    { return nil }
func (none) Prepare(context.Context, Unit) error                    { return nil }
func (none) Differences() []string                                  { return nil }
func (none) ExternalInputs(context.Context) (string, error)         { return "", nil }
func (none) LinkTargets(context.Context) (string, error)            { return "", nil }
func (none) UntaggedInputs(context.Context, string) (string, error) { return "", ErrNoSource }
func (none) Mentions([]string) (map[string]string, error)           { return nil, nil }
func (none) HasCopiedFiles() bool                                   { return false }
func (none) EncryptedReads() (map[string][]byte, bool)              { return nil, false }
func (none) Incidental([]string)                                    {}
func (none) SortReads(...string) bool                               { return false }
func (none) RefuseUnlistedReads() error                             { return nil }
func (none) CheckScript(context.Context) error                      { return nil }

func (none) HasReceipt() bool                                           { return false }
func (none) DeployedSpec(context.Context) *document.Node                { return nil }
func (none) SameInputs(context.Context) bool                            { return false }
func (none) WithDeployed(context.Context, func(Unit) error) error       { return ErrNoReceipt }
func (none) EarlierArtifacts(context.Context) map[string]*document.Node { return nil }
func (none) IsRelease() bool                                            { return false }
func (none) HasPrecedent(context.Context, UnitMatcher) (bool, error)    { return false, nil }
func (none) MovedFrom(context.Context) string                           { return "" }
func (none) Routes(context.Context) (moved.Routes, error)               { return moved.Routes{}, nil }
func (none) UncountedRuns() []EarlierRun                                { return nil }
func (none) HasRecorded(func(*document.Node) bool) bool                 { return false }
func (none) Payloads(context.Context) []PublishedPayload                { return nil }
func (none) SameAt(context.Context, string) (bool, error)               { return false, nil }

func (none) Ownership(context.Context) (Ownership, error) { return Ownership{}, nil }
func (none) Neighbors() ([]Neighbor, bool)                { return nil, false }
func (none) Unpublished() []Neighbor                      { return nil }
func (none) Earlier() []Neighbor                          { return nil }
func (none) SecretsOfOthers() []string                    { return nil }
func (none) CommandFollows() bool                         { return false }

func (none) Claim(Claim) error                                    { return nil }
func (none) CheckOutputs(*document.Node) error                    { return nil }
func (none) Review(context.Context, Proposal) error               { return nil }
func (none) ReviewLosses(context.Context, Losses, Plan) error     { return nil }
func (none) Pins() (Pins, error)                                  { return Pins{}, nil }
func (none) Accept(Resolved) error                                { return nil }
func (none) NoteTool(string)                                      {}
func (none) BeginChange(context.Context, Change) error            { return nil }
func (none) Changed(ResourceChange)                               {}
func (none) AttemptedInventory(context.Context) ([]string, error) { return nil, nil }
func (none) Waiting()                                             {}
func (none) Loading(context.Context) (func(), error)              { return func() {}, nil }
