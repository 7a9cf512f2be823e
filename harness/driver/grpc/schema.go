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

func parseInput(m protoreflect.MethodDescriptor, text string) (proto.Message, error) {
	input := dynamicpb.NewMessage(m.Input())
	if err := protojson.Unmarshal([]byte(cmp.Or(strings.TrimSpace(text), "{}")), input); err != nil {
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
	for _, o := range d.operations() {
		m, err := s.method(o.request)
		if err == nil {
			err = d.checkInput(m, o.request)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", o.name, err)
		}
		for _, path := range o.fields {
			kind, err := fieldKind(m.Output(), path)
			if err != nil {
				return fmt.Errorf("the response to %s has no %s: %w", o.name, path, err)
			}
			if kind == protoreflect.BytesKind && path != d.ContextField && !d.Base64 {
				return fmt.Errorf("the field %s has the type bytes: set base64 to true", path)
			}
		}
		_, err = fieldKind(m.Output(), d.Error)
		errorFits = errorFits || err == nil
	}
	if !errorFits {
		return fmt.Errorf("no response has the field %s that error names", d.Error)
	}
	return nil
}

// checkInput parses a request with sample operands. The plain operand is not valid base64, because a field of the
// type bytes would silently decode some keys to the same bytes.
func (d Driver) checkInput(m protoreflect.MethodDescriptor, request string) error {
	parse := func(operand string) error {
		sample := strings.NewReplacer(`"{context}"`, `"1234"`, "{context}", "null", "{key64}", "MQ==",
			"{key64url}", "MQ==", "{keyuuid}", "1", "{key}", operand, "{value}", operand, "{old}", operand)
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

// fieldKind returns the type of the field at a path. It does not look into types such as google.protobuf.Struct.
func fieldKind(message protoreflect.MessageDescriptor, path string) (kind protoreflect.Kind, _ error) {
	indexed := false // the next element selects from a list or a map
	for _, name := range pathElement.FindAllString(path, -1) {
		if indexed {
			indexed = false
			continue
		}
		if message == nil {
			return 0, fmt.Errorf("the field before %s is not a message", name)
		}
		if message.FullName().Parent() == "google.protobuf" {
			break
		}
		field := message.Fields().ByName(protoreflect.Name(name))
		if field == nil {
			var known []string
			for i := range message.Fields().Len() {
				known = append(known, string(message.Fields().Get(i).Name()))
			}
			return 0, textfmt.Unknown("field", name, known)
		}
		indexed = field.IsList() || field.IsMap()
		if field.IsMap() {
			field = field.MapValue()
		}
		message, kind = field.Message(), field.Kind()
	}
	return kind, nil
}
