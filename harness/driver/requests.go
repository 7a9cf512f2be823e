package driver

// Requests are the options that the drivers http, redis and grpc share, beside their requests for registers. Each
// request is a template in the notation of its driver, with the placeholders {key}, {keyint}, {value} and {session}.
type Requests struct {
	// Set is the requests of the store's own sets.
	Set Set `yaml:"set" json:",omitzero"`
	// Counter is the requests of the store's own counters.
	Counter Counter `yaml:"counter" json:",omitzero"`

	// Absent is a regular expression for the reply which means that a key has no value.
	Absent string `yaml:"absent" json:",omitempty"`
	// Unchanged is a regular expression for the replies which mean that a request did not take effect and never will.
	Unchanged string `yaml:"unchanged" json:",omitempty"`
	// Unknown is a regular expression for the replies which mean that a request failed, but may have taken effect.
	Unknown string `yaml:"unknown" json:",omitempty"`

	// SessionHeader is the header (in gRPC, the metadata) in which a reply gives a session token. The session's later
	// requests have the token in the same header, at whichever node.
	SessionHeader string `yaml:"session-header" json:",omitempty"`
	// SessionField is the field of a reply that has such a token. Requests send it as {session}.
	SessionField string `yaml:"session-field" json:",omitempty"`
	// InitialSession is the text of {session} until a session has a token, such as 0.
	InitialSession string `yaml:"initial-session" json:",omitempty"`
}

// Set holds the requests of a set whose elements are whole numbers.
type Set struct {
	// Add is the request that adds the element {value} to the set {key}.
	Add string `yaml:"add"`
	// Remove is the request that removes that element, if the store has one.
	Remove string `yaml:"remove"`
	// Read is the request that lists the elements: as an array, as an object with one array, or one per line.
	Read string `yaml:"read"`
	// Local is the request that lists them from the node's own state. Without it, replicas are not compared.
	Local string `yaml:"local"`
	// Value is the field that has the elements, such as members or members.*.name, if a reply has several arrays.
	Value string `yaml:"value"`
	// Succeeded is the field that is true if a change succeeded, if the status does not say so.
	Succeeded string `yaml:"succeeded"`
}

// Counter holds the requests of a counter.
type Counter struct {
	// Add is the request that adds the amount {value} to the counter {key}.
	Add string `yaml:"add"`
	// Read is the request that returns the total: as a number, or as an object with one field.
	Read string `yaml:"read"`
	// Local is the request that returns it from the node's own state. Without it, replicas are not compared.
	Local string `yaml:"local"`
	// Value is the field that has the total, if a reply has several fields.
	Value string `yaml:"value"`
	// Succeeded is the field that is true if an addition succeeded, if the status does not say so.
	Succeeded string `yaml:"succeeded"`
	// Amounts is what the store can add: only 1, so that add needs no {value}; any positive number (the default); or
	// negative ones too.
	Amounts string `yaml:"amounts" enum:"one,positive,any"`
}

// An OptionError is a mistake in one option of a driver.
type OptionError struct {
	// Key is the option's key in a subject file, such as set.add.
	Key string
	Err error
}

func (e *OptionError) Error() string { return e.Key + ": " + e.Err.Error() }

// Unwrap returns the cause.
func (e *OptionError) Unwrap() error { return e.Err }
