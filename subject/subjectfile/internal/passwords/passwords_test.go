package passwords

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestInText(t *testing.T) {
	for text, want := range map[string]string{
		"DB_PASSWORD=-x9 and more":                  "-x9 and more",
		"DB_PASSWORD=/k3+Qz/w==":                    "/k3+Qz/w==",
		"DB_PASSWORD=$ecret1":                       "$ecret1",
		"SECRET_KEY_BASE=abcdef":                    "abcdef",
		"MYSQL_PWD=abcdef":                          "abcdef",
		"DSN=host=a password=abcdef":                "abcdef",
		"server --requirepass -Xy77z --port":        "-Xy77z",
		"password: --dashes":                        "--dashes",
		"CREATE USER a PASSWORD '$2a$10$x';":        "$2a$10$x",
		"port 1\nuser backup on >abcdef ~* +@read":  "abcdef",
		"ACL SETUSER ro on >abcdef":                 "abcdef",
		"wsrep_sst_auth=sst:abcdef":                 "abcdef",
		"[galera]\nwsrep_sst_auth = \"sst:abcdef\"": "abcdef",
		"# a\ndb:5432:*:postgres:abcdef\n":          "abcdef",
		"url = redis://:abcdef@host":                "abcdef",

		"PWD=/srv":                     "",
		"PASSWORD_FILE=/secret":        "",
		"TLS_KEY=/certs/key.pem":       "",
		"tls-key: /key.pem":            "",
		"ALLOW_EMPTY_PASSWORD=Yes":     "",
		"mysql --password --host=a":    "",
		"server --requirepass $PASS":   "",
		"password=${password}":         "",
		"password=$(cat file)":         "",
		"password: redacted-2":         "",
		"postgres://user:$PASS@host/a": "",
	} {
		if want == "" {
			assert.Empty(t, InText(text), text)
		} else {
			assert.Equal(t, []string{want}, InText(text), text)
		}
	}
}

func TestReplaceShortPasswordOnlyInContext(t *testing.T) {
	const kept = "user: abc\ntext: abc def\n"
	for text, want := range map[string]string{
		"password: abc\n":      "password: redacted-1\n",
		"text: abc\n":          "text: redacted-1\n",
		"text: |\n    abc\n":   "text: |\n    redacted-1\n",
		`text: "abc\r\n"`:      `text: "redacted-1\r\n"`,
		"abc\n":                "redacted-1\n",
		"mysql://abc:abc@abc/": "mysql://abc:redacted-1@abc/",
		kept:                   kept,
	} {
		files := map[string][]byte{"file": []byte(text)}
		assert.Empty(t, Replace(files, []string{"abc"}, nil))
		assert.Equal(t, want, string(files["file"]))
	}
}

func TestOnlyLiteralsOfSourceAreSearched(t *testing.T) {
	const source = `cache_key = os.getcwd()
token = other
if header != "Bearer "+os.environ["API_TOKEN"]: pass
password = "abcdef"
connect('redis://u:ghijkl@host')
`
	var found []string
	for _, text := range Searchable("/server.py", source) {
		found = append(found, InText(text)...)
	}
	assert.Equal(t, []string{"abcdef", "ghijkl"}, found)
}

func TestInDefaults(t *testing.T) {
	const template = `{{env "A" "first"}} {{env "B" "public"}} "{{env \"DB_PASSWORD\" \"second\"}}"`
	env := map[string]string{"A": "known", "B": "other"}
	assert.Equal(t, []string{"first", "second"}, InDefaults(template, func(name string) string { return env[name] }, []string{"known"}))
}

func TestTokenGetsOnePlaceholder(t *testing.T) {
	files := map[string][]byte{"file": []byte("header: Bearer abcdef\ntoken: abcdef")}
	Replace(files, []string{"Bearer abcdef", "abcdef"}, nil)
	assert.Equal(t, "header: Bearer redacted-1\ntoken: redacted-1", string(files["file"]))
}

func FuzzReplace(f *testing.F) {
	f.Add("DB_PASSWORD=swordfish")
	f.Add("server --requirepass 'a\xff' mysql://a:tiger-42@db")
	f.Fuzz(func(t *testing.T, text string) {
		Searchable("a.py", text)
		InDefaults(text, func(string) string { return "" }, nil)
		found := InText(text)
		for _, password := range found {
			assert.Contains(t, text, password)
		}
		files := map[string][]byte{"file": []byte(text)}
		if len(Replace(files, found, nil)) > 0 {
			assert.NotEqual(t, text, string(files["file"]))
		}
	})
}
