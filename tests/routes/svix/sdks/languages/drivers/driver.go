// Calls any version of Svix's Go SDK as ../driver.ts describes.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"strings"

	svix "github.com/svix/svix-webhooks/go"
)

type reply map[string]any

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func decode[T any](text json.RawMessage) (value T) {
	check(json.Unmarshal(text, &value))
	return
}

func replyOf(result any, err error) reply {
	var refusal *svix.Error
	if errors.As(err, &refusal) {
		return reply{"error": err.Error(), "status": refusal.Status()}
	} else if err != nil {
		return reply{"error": err.Error()}
	}
	return reply{"result": result}
}

func verify(args []json.RawMessage) error {
	webhook, err := svix.NewWebhook(decode[string](args[0]))
	check(err)
	headers := http.Header{}
	for name, value := range decode[map[string]string](args[2]) {
		headers.Set(name, value)
	}
	return webhook.Verify([]byte(decode[string](args[1])), headers)
}

func invoke(method reflect.Value, args []json.RawMessage) reply {
	values := []reflect.Value{reflect.ValueOf(context.Background())}
	for i := 1; i < method.Type().NumIn(); i++ {
		value := reflect.New(method.Type().In(i))
		if i <= len(args) {
			check(json.Unmarshal(args[i-1], value.Interface()))
		}
		values = append(values, value.Elem())
	}
	results := method.Call(values)
	err, _ := results[len(results)-1].Interface().(error)
	return replyOf(results[0].Interface(), err)
}

func call(client reflect.Value, resource, name string, args []json.RawMessage) reply {
	if resource == "webhook" {
		return replyOf(nil, verify(args))
	}
	owner := client.FieldByNameFunc(func(field string) bool { return strings.EqualFold(field, resource) })
	for i := 0; owner.IsValid() && i < owner.NumMethod(); i++ {
		if strings.EqualFold(owner.Type().Method(i).Name, name) {
			return invoke(owner.Method(i), args)
		}
	}
	return reply{"missing": true}
}

func main() {
	server, err := url.ParseRequestURI(os.Getenv("SVIX_SERVER_URL"))
	check(err)
	// Only newer versions of New also return an error.
	client := reflect.ValueOf(svix.New).Call([]reflect.Value{
		reflect.ValueOf(os.Getenv("SVIX_TOKEN")),
		reflect.ValueOf(&svix.SvixOptions{ServerUrl: server}),
	})[0].Elem()
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var line []json.RawMessage
		check(input.Decode(&line))
		check(output.Encode(call(client, decode[string](line[0]), decode[string](line[1]), line[2:])))
	}
}
