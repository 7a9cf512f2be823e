package grpc

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A schema is the files that describe a store's services.
type schema []protoreflect.FileDescriptor

// splitMethod returns the names in a request, or in the path of a method.
func splitMethod(request string) (service protoreflect.FullName, method protoreflect.Name) {
	m := requestPattern.FindStringSubmatch(request) // asHTTP has accepted it
	before, after, _ := strings.Cut(m[1], "/")
	return protoreflect.FullName(before), protoreflect.Name(after)
}

// method returns the unary method of a request.
func (s schema) method(request string) (protoreflect.MethodDescriptor, error) {
	service, name := splitMethod(request)
	var known []string
	for _, file := range s {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for k := range methods.Len() {
				m := methods.Get(k)
				switch {
				case m.FullName() != service.Append(name):
					known = append(known, fmt.Sprintf("%s/%s", m.Parent().FullName(), m.Name()))
				case m.IsStreamingClient() || m.IsStreamingServer():
					return nil, fmt.Errorf("%s is a streaming method: use a unary one, or the driver exec", m.FullName())
				default:
					return m, nil
				}
			}
		}
	}
	slices.Sort(known)
	return nil, textfmt.Unknown("method", fmt.Sprintf("%s/%s", service, name), slices.Compact(known))
}

var emptyString = regexp.MustCompile(`:\s*""`)

func parseInput(m protoreflect.MethodDescriptor, text string) (proto.Message, error) {
	input := dynamicpb.NewMessage(m.Input())
	err := protojson.Unmarshal([]byte(cmp.Or(strings.TrimSpace(text), "{}")), input)
	if err != nil { // An absent context in quotes is not a valid number or time.
		err = protojson.Unmarshal([]byte(emptyString.ReplaceAllString(text, ": null")), input)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not a valid %s: %w", strings.TrimSpace(text), m.Input().FullName(), err)
	}
	return input, nil
}

func (d Driver) hasSchema() bool { return len(d.Protos)+len(d.Descriptors) > 0 }

// schemas has the parsed form of each value of Descriptors, because every client needs it.
var schemas sync.Map

// checkedSchema returns the schema that the options give, if the requests and fields fit it.
func (d Driver) checkedSchema() (schema, error) {
	d, err := d.compiled()
	if err != nil {
		return nil, err
	}
	if known, ok := schemas.Load(string(d.Descriptors)); ok {
		return known.(schema), d.check(known.(schema))
	}
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(d.Descriptors, &set); err != nil {
		return nil, fmt.Errorf("reading the descriptors: %w", err)
	}
	files, err := protodesc.NewFiles(&set)
	if err != nil {
		return nil, fmt.Errorf("reading the descriptors: %w", err)
	}
	var s schema
	for _, listed := range set.File {
		file, _ := files.FindFileByPath(listed.GetName()) // NewFiles has registered it
		s = append(s, file)
	}
	schemas.Store(string(d.Descriptors), s)
	return s, d.check(s)
}

// check returns an error if a request or a field of the options does not fit a schema. Responses omit empty fields,
// so a misspelt field would otherwise read as an absent key.
func (d Driver) check(s schema) error {
	errorFits := d.Error == ""
	sessionFits := d.SessionField == ""
	var contextType string // known after the first operation, which is the read
	for _, o := range d.operations() {
		m, err := s.method(o.request)
		if err == nil {
			template := o.request
			if o.name == "counter.add" { // An amount is never in base64.
				template = strings.ReplaceAll(template, "{value}", "1")
			}
			err = d.checkInput(m, template, contextType)
		}
		if err != nil {
			return &driver.OptionError{Key: o.name, Err: err}
		}
		for _, path := range o.fields {
			typ, err := fieldType(m.Output(), path)
			if err != nil {
				return fmt.Errorf("the response to %s has no %s: %w", o.name, path, err)
			}
			isFlag := slices.Contains([]string{d.Succeeded, d.Swapped, d.Set.Succeeded, d.Counter.Succeeded}, path)
			switch {
			case isFlag && !slices.Contains([]string{"", "bool", "string"}, typ):
				return fmt.Errorf("the field %s has the type %s, and is never true: name a bool, or use the driver exec",
					path, typ)
			case path == d.ContextField:
				contextType = typ
			case typ == "bytes" && !d.Base64:
				return fmt.Errorf("the field %s has the type bytes: set base64 to true", path)
			}
		}
		_, err = fieldType(m.Output(), d.Error)
		errorFits = errorFits || err == nil
		_, err = fieldType(m.Output(), d.SessionField)
		sessionFits = sessionFits || err == nil
	}
	if !sessionFits {
		return fmt.Errorf("no response has the field %s that session-field names", d.SessionField)
	}
	if !errorFits {
		return fmt.Errorf("no response has the field %s that error names", d.Error)
	}
	return nil
}

// quotedSamples has a value of each type whose JSON form is valid only in quotes.
var quotedSamples = map[string]string{
	"bytes": `"1234"`, "google.protobuf.Timestamp": `"2000-01-01T00:00:00Z"`, "google.protobuf.Duration": `"1s"`,
}

// checkInput parses a request with sample operands. The plain operand is not valid base64, because a field of the
// type bytes would silently decode some keys to the same bytes.
func (d Driver) checkInput(m protoreflect.MethodDescriptor, request, contextType string) error {
	context, needsQuotes := quotedSamples[contextType]
	if needsQuotes && strings.Count(request, "{context}") > strings.Count(request, `"{context}"`) {
		return fmt.Errorf("the context has the type %s: put {context} in quotes", contextType)
	}
	context = cmp.Or(context, `"1234"`)
	parse := func(operand string) error {
		sample := strings.NewReplacer(`"{context}"`, context, "{context}", "null", "{key64}", "MQ==",
			"{key64url}", "MQ==", "{keyuuid}", "1", "{keyint}", "1", `"{session}"`, "null", "{session}", "null",
			"{key}", operand, "{value}", operand, "{old}", operand)
		_, err := parseInput(m, sample.Replace(requestPattern.FindStringSubmatch(request)[2]))
		return err
	}
	if d.Base64 {
		return parse("MQ==")
	}
	err := parse("1")
	if err != nil && parse("MQ==") == nil {
		return fmt.Errorf("%s has a field of the type bytes: set base64 to true", m.Input().FullName())
	}
	return err
}

var pathElement = regexp.MustCompile(`[^$.\[\]]+`)

// fieldType returns the name of the type at a path, or "" if it can be any, as in a google.protobuf.Struct.
func fieldType(message protoreflect.MessageDescriptor, path string) (typ string, _ error) {
	indexed := false // the next element selects from a list or a map
	for _, name := range pathElement.FindAllString(path, -1) {
		if indexed {
			indexed = false
			continue
		}
		if message == nil {
			return "", fmt.Errorf("the field before %s is a single %s in JSON: end the path there", name, typ)
		}
		if message.FullName().Parent() == "google.protobuf" {
			return "", nil
		}
		field := message.Fields().ByName(protoreflect.Name(name))
		if field == nil {
			var known []string
			for i := range message.Fields().Len() {
				known = append(known, string(message.Fields().Get(i).Name()))
			}
			return "", textfmt.Unknown("field", name, known)
		}
		indexed = field.IsList() || field.IsMap()
		if field.IsMap() {
			field = field.MapValue()
		}
		message, typ = jsonForm(field)
	}
	return typ, nil
}

// jsonForm returns the type of a field, and its message unless JSON represents that as a single value.
func jsonForm(field protoreflect.FieldDescriptor) (_ protoreflect.MessageDescriptor, typ string) {
	message := field.Message()
	if message == nil {
		return nil, field.Kind().String()
	}
	switch name := string(message.FullName()); {
	case message.ParentFile().Path() == "google/protobuf/wrappers.proto":
		return jsonForm(message.Fields().Get(0))
	case name == "google.protobuf.Value":
		return message, ""
	case quotedSamples[name] != "":
		return nil, name
	default:
		return message, name
	}
}
