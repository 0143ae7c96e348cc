"""The changes of scene.ts, with a client of openapi-generator."""

from os import environ

import openapi_client as api

client = api.ApiClient(api.Configuration(host=environ["PYLOTA_URL"], access_token=environ["PYLOTA_KEY"]))
loaded, change = environ["ENDPOINT"], api.EventTypeUpdate(description="Changed")
api.PartnersApi(client).update_partner(environ["PARTNER"], api.PartnerUpdate(name="Changed"))
api.TenantsApi(client).update_tenant("loaded", api.TenantUpdate(name="Changed"))
api.EndpointsApi(client).update_endpoint(loaded, api.EndpointUpdate(description="Changed"))
api.EventTypesApi(client).update_event_type("loaded.shared", change)
api.EventTypesApi(client).update_event_type_for_tenant("loaded", "loaded.own", change)
api.RecoveriesApi(client).update_recovery(environ["RECOVERING"], environ["RECOVERY"], api.RecoveryUpdate(state="cancelled"))
