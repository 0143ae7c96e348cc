# The programs' event types. The previous release's programs use them too, so only add to this file.
parcel.sent:
  schema:
    type: object
    required: [recipient]
    properties:
      recipient: { $ref: "#/$defs/Person" }
      route: { $ref: "#/$defs/Stop" }
      carrier: { oneOf: [{ $ref: "#/$defs/Truck" }, { $ref: "#/$defs/Ship" }] }
    $defs:
      Person: { type: object, required: [name], properties: { name: { type: string } } }
      Stop: { type: object, properties: { city: { type: string }, then: { $ref: "#/$defs/Stop" } } }
      Truck: { type: object, required: [plate], properties: { plate: { type: string } } }
      Ship: { type: object, required: [tons], properties: { tons: { type: number } } }
