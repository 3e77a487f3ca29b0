package schemacache

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"
)

// Field numbers of the plugin protocol. They are the same in versions 5 and 6.
const (
	// in GetProviderSchema.Response
	resourceSchemasField     = 2
	dataSourceSchemasField   = 3
	schemaDiagnosticsField   = 4
	serverCapabilitiesField  = 6
	listResourceSchemasField = 9
	// in ServerCapabilities
	schemaOptionalField = 2
	// in GetResourceIdentitySchemas.Response
	identitySchemasField     = 1
	identityDiagnosticsField = 2
	// in an entry of a map
	mapKeyField = 1
)

// A protocol is a major version of the plugin protocol, 5 or 6.
type protocol int

func (p protocol) schemaMethod() string {
	if p == 5 {
		return "/tfplugin5.Provider/GetSchema"
	}
	return "/tfplugin6.Provider/GetProviderSchema"
}

func (p protocol) identitiesMethod() string {
	return fmt.Sprintf("/tfplugin%d.Provider/GetResourceIdentitySchemas", p)
}

// A schema holds a provider's answers to the two schema calls. It is immutable.
type schema struct {
	protocol protocol
	// response is the encoded answer to GetProviderSchema, and fields are its parts.
	response []byte
	fields   []field
	// identities are the parts of the answer to GetResourceIdentitySchemas, unless the provider answered with noIdentities.
	identities   []field
	noIdentities error
	// optional reports that the provider works without a schema call of its own.
	optional bool
}

// A field is one encoded field of a message.
type field struct {
	number protowire.Number
	// encoded is the whole field, and value its content without tag and length.
	encoded, value []byte
	// typeName names the resource type or data source that the field describes. It is "" if the field is never omitted.
	typeName string
}

// loadSchema starts a provider only to ask for its schema. Its socket is in a new directory below temp.
func loadSchema(ctx context.Context, l launch, temp string) (*schema, error) {
	sockets, err := os.MkdirTemp(temp, "")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(sockets) }()
	l.sockets = sockets
	p, err := l.start(ctx)
	if err != nil {
		return nil, err
	}
	defer p.stop()
	var response, identities emptypb.Empty
	if err := p.conn.Invoke(ctx, p.protocol.schemaMethod(), &emptypb.Empty{}, &response); err != nil {
		return nil, err
	}
	noIdentities := p.conn.Invoke(ctx, p.protocol.identitiesMethod(), &emptypb.Empty{}, &identities)
	if noIdentities != nil && status.Code(noIdentities) != codes.Unimplemented {
		return nil, noIdentities
	}
	s, err := parseSchema(response.ProtoReflect().GetUnknown(), identities.ProtoReflect().GetUnknown())
	if err != nil {
		return nil, err
	}
	s.protocol = p.protocol
	s.noIdentities = noIdentities
	return s, nil
}

// parseSchema splits the two answers. Only resources and data sources can be omitted, with the identity and list schemas that
// belong to a resource. Functions, ephemeral resources, actions, provider_meta and unknown fields always stay.
func parseSchema(response, identities []byte) (*schema, error) {
	s := &schema{response: response}
	var err error
	if s.fields, err = parseFields(response, resourceSchemasField, dataSourceSchemasField, listResourceSchemasField); err != nil {
		return nil, err
	}
	if s.identities, err = parseFields(identities, identitySchemasField); err != nil {
		return nil, err
	}
	if valueOf(s.fields, schemaDiagnosticsField) != nil || valueOf(s.identities, identityDiagnosticsField) != nil {
		return nil, errors.New("the schema has diagnostics")
	}
	capabilities, err := parseFields(valueOf(s.fields, serverCapabilitiesField))
	if err != nil {
		return nil, err
	}
	s.optional = slices.Equal(valueOf(capabilities, schemaOptionalField), []byte{1})
	return s, nil
}

// parseFields splits a message. typeMaps are its fields that map type names to schemas.
func parseFields(message []byte, typeMaps ...protowire.Number) ([]field, error) {
	var fields []field
	for len(message) > 0 {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return nil, protowire.ParseError(size)
		}
		_, _, tagSize := protowire.ConsumeTag(message)
		f := field{number: number, encoded: message[:size], value: message[tagSize:size]}
		if kind == protowire.BytesType {
			f.value, _ = protowire.ConsumeBytes(f.value)
		}
		if slices.Contains(typeMaps, number) {
			entry, err := parseFields(f.value)
			if err != nil {
				return nil, err
			}
			if name := valueOf(entry, mapKeyField); isWord(name) { // any other name would not be found in a text
				f.typeName = string(name)
			}
		}
		fields = append(fields, f)
		message = message[size:]
	}
	return fields, nil
}

// valueOf returns the last value of a field, or nil.
func valueOf(fields []field, number protowire.Number) []byte {
	for _, f := range slices.Backward(fields) {
		if f.number == number {
			return f.value
		}
	}
	return nil
}

// messageWithout returns the message that has all fields except those of the omitted types.
func messageWithout(fields []field, omitted typeSet) *emptypb.Empty {
	var encoded []byte
	for _, f := range fields {
		if !omitted[f.typeName] {
			encoded = append(encoded, f.encoded...)
		}
	}
	message := &emptypb.Empty{}
	message.ProtoReflect().SetUnknown(encoded)
	return message
}
