package passwords

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestInText(t *testing.T) {
	for text, want := range map[string]string{
		"DB_PASSWORD=-x9 and more":           "-x9 and more",
		"DB_PASSWORD=/k3+Qz/w==":             "/k3+Qz/w==",
		"DB_PASSWORD=$ecret1":                "$ecret1",
		"SECRET_KEY_BASE=abcdef":             "abcdef",
		"MYSQL_PWD=abcdef":                   "abcdef",
		"DSN=host=a password=abcdef":         "abcdef",
		"server --requirepass -Xy77z --port": "-Xy77z",
		"password: --dashes":                 "--dashes",
		"CREATE USER a PASSWORD '$2a$10$x';": "$2a$10$x",
		"url = redis://:abcdef@host":         "abcdef",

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

func FuzzReplace(f *testing.F) {
	f.Add("DB_PASSWORD=swordfish")
	f.Add("server --requirepass 'a\xff' mysql://a:tiger-42@db")
	f.Fuzz(func(t *testing.T, text string) {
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
