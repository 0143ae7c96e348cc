ID_FIELDS = {"tenant", "tenant_id", "owner", "owner_id", "event_id", "event_ids", "external_id", "channel", "channels"}
LIST_PARAMETERS = {"events", "channels"}
