package document

import (
	"errors"
	"io"
	"reflect"

	"go.yaml.in/yaml/v3"
)

// tokensPerValue is the largest number of parser tokens that one value can need: a key and a value, each with an indicator, an anchor
// and a tag, and then a closing bracket and a comma.
const tokensPerValue = 10

var errTooManyTokens = errors.New("too many tokens")

// A parseLimit stops the parser once the text certainly has too many values. Counting them after parsing would be too late, because the
// parser allocates about 200 bytes for each. The zero parseLimit allows any number.
type parseLimit struct {
	values      int
	perDocument bool
}

// A limitedInput is the reader from which decoder reads text. It enforces a parseLimit by failing the next Read once the decoder has
// parsed too many tokens.
type limitedInput struct {
	text     io.Reader
	decoder  *yaml.Decoder
	limit    parseLimit
	start    int // the number of tokens in earlier documents, if the limit is per document
	exceeded bool
}

func (in *limitedInput) Read(p []byte) (int, error) {
	in.exceeded = in.limit.values > 0 && in.tokens()-in.start > tokensPerValue*in.limit.values
	if in.exceeded {
		return 0, errTooManyTokens
	}
	return in.text.Read(p)
}

// tokens returns the number of tokens parsed so far. It reads a private field of the library, which has neither a limit nor an event
// API; a second scanner could disagree with it. The tests fail if an upgrade renames the field.
func (in *limitedInput) tokens() int {
	parser := reflect.ValueOf(in.decoder).Elem().FieldByName("parser").Elem().FieldByName("parser")
	return int(parser.FieldByName("tokens_parsed").Int())
}
