# gyre: write note
POST {{service}}/{{unique}}?text=first
HTTP 200

# gyre: update note text
PUT {{service}}/{{unique}}?text={{value}}
HTTP 200

# gyre: read note
GET {{service}}/{{unique}}
HTTP 200
[Captures]
text: body

# gyre: delete note
DELETE {{service}}/{{unique}}
HTTP 200
