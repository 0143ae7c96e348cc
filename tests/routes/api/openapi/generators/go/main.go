// The life cycle of scene.ts, with a client of oapi-codegen.
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	api "example.com/shop/pylota"
)

var ctx = context.Background()

func ok[R interface{ StatusCode() int }](response R, err error) R {
	if err != nil {
		panic(err)
	}
	if response.StatusCode() > 299 {
		panic(fmt.Sprintf("%s", any(response)))
	}
	return response
}

func equal[T comparable](got, want T) {
	if got != want {
		panic(fmt.Sprintf("got %v, want %v", got, want))
	}
}

func main() {
	hooks, _ := api.NewClientWithResponses(os.Getenv("PYLOTA_URL"), api.WithRequestEditorFn(
		func(_ context.Context, request *http.Request) error {
			request.Header.Set("Authorization", "Bearer "+os.Getenv("PYLOTA_KEY"))
			return nil
		}))
	changed, loaded := new("Changed"), os.Getenv("ENDPOINT")
	ok(hooks.UpdatePartnerWithResponse(ctx, os.Getenv("PARTNER"), api.PartnerUpdate{Name: changed}))
	ok(hooks.UpdateTenantWithResponse(ctx, "loaded", api.TenantUpdate{Name: changed}))
	ok(hooks.UpdateTenantWithResponse(ctx, "loaded", api.TenantUpdate{Policy: &api.PolicyInput{KeepAnswers: new(false)}}))
	ok(hooks.UpdateEndpointWithResponse(ctx, loaded, api.EndpointUpdate{Description: changed}))
	ok(hooks.UpdateEndpointWithResponse(ctx, loaded, api.EndpointUpdate{Auth: &api.AuthInput{Type: "oauth2", ClientSecret: new("new")}}))
	ok(hooks.UpdateEventTypeWithResponse(ctx, "loaded.shared", api.EventTypeUpdate{Description: changed}))
	ok(hooks.UpdateEventTypeForTenantWithResponse(ctx, "loaded", "loaded.own", api.EventTypeUpdate{Description: changed}))
	ok(hooks.UpdateRecoveryWithResponse(ctx, os.Getenv("RECOVERING"), os.Getenv("RECOVERY"), api.RecoveryUpdate{State: "cancelled"}))

	tenant := ok(hooks.CreateTenantWithResponse(ctx, nil, api.TenantCreate{Slug: "shop", Name: "Shop"})).JSON201.Id
	ok(hooks.PutEventTypeWithResponse(ctx, "order.paid", api.EventTypePut{Schema: &map[string]any{"type": "object"}}))
	id := ok(hooks.CreateEndpointWithResponse(ctx, tenant, nil, api.EndpointCreate{
		Url: new(os.Getenv("RECEIVER")), Events: []string{"order.paid"}, Secret: new(os.Getenv("SECRET")),
		Auth: &api.AuthInput{Type: "bearer", Token: new("receiver-token")},
	})).JSON201.Id

	event := api.EventCreate{Tenant: &tenant, Type: "order.paid", Data: map[string]any{"order_id": 1234567890123456789}}
	once := &api.SendEventParams{IdempotencyKey: new("once")}
	sent := ok(hooks.SendEventWithResponse(ctx, once, event)).JSON201.Event.Id
	equal(ok(hooks.SendEventWithResponse(ctx, once, event)).JSON201.Event.Id, sent)
	equal(string(*ok(hooks.GetEventWithResponse(ctx, sent)).JSON200.Data), `{"order_id":1234567890123456789}`)

	var attempts []api.Attempt
	for deadline := time.Now().Add(time.Minute); len(attempts) == 0 && time.Now().Before(deadline); {
		time.Sleep(100 * time.Millisecond)
		attempts = ok(hooks.ListAttemptsWithResponse(ctx, id, &api.ListAttemptsParams{After: new(time.Now().Add(-time.Hour))})).JSON200.Data
	}
	equal(ok(hooks.GetAttemptWithResponse(ctx, id, attempts[0].Id)).JSON200.Status, "succeeded")
	equal(strings.Contains(string(ok(hooks.ExportAttemptsWithResponse(ctx, id, nil)).Body), sent), true)

	unknown := api.EventCreate{Tenant: &tenant, Type: "no.such", Data: 1}
	batch := ok(hooks.SendEventsWithResponse(ctx, nil, api.SendEventsRequest{Events: []api.EventCreate{event, unknown}})).JSON200.Data
	equal(batch[0].Error, nil)
	equal(strings.Contains(batch[1].Error.Message, "no.such"), true)

	equal(ok(hooks.ReplayEventsWithResponse(ctx, id, nil, api.ReplayEventsRequest{EventIds: &[]string{sent}})).JSON202.Queued, 1)
	equal(ok(hooks.CreateRecoveryWithResponse(ctx, id, nil, api.RecoveryCreate{DryRun: new(true)})).JSON200.Count, 0)
	ok(hooks.CancelDeliveriesWithResponse(ctx, id, nil, api.CancelDeliveriesRequest{}))
	equal(strings.HasPrefix(*ok(hooks.RotateEndpointSecretWithResponse(ctx, id, nil, api.RotateEndpointSecretRequest{})).JSON200.Secret, "whsec_"), true)
	equal(ok(hooks.UpdateEndpointWithBodyWithResponse(ctx, id, "application/json", strings.NewReader(`{"auth":null}`))).JSON200.Auth, nil)
	equal(len(ok(hooks.ListDeadLettersWithResponse(ctx, nil)).JSON200.Data), 0)
	ok(hooks.DeleteEndpointWithResponse(ctx, id))
	gone, _ := hooks.GetEndpointWithResponse(ctx, id)
	equal(gone.JSONDefault.Error.Code, "webhook_not_found")
}
