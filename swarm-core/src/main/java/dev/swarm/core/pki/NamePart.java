package dev.swarm.core.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** The attributes of a certificate's subject that Swarm uses. */
enum NamePart {
  COMMON_NAME(3),
  ORGANIZATION(10),
  UNIT(11);

  private final byte[] oid;

  NamePart(int attributeType) {
    oid = Der.oid(2, 5, 4, attributeType);
  }

  /** Encodes a name component (RDN). A name is a {@link Der#sequence} of such components. */
  byte[] encode(String value) {
    return Der.value(Der.SET, Der.sequence(oid, Der.value(Der.UTF8_STRING, value.getBytes(UTF_8))));
  }

  /** Returns this attribute's values in {@code name}. */
  List<String> valuesIn(X500Principal name) throws CredentialException {
    List<String> values = new ArrayList<>();
    for (DerElement component : DerElement.parse(name.getEncoded()).children()) {
      List<DerElement> attributes = component.children();
      for (DerElement attribute : attributes) {
        if (!attribute.child(0).hasEncoding(oid)) {
          continue;
        }
        if (attributes.size() > 1) {
          throw new CredentialException(
              "the node certificate's subject has a multi-valued name component (RDN), which"
                  + " is not supported");
        }
        values.add(attribute.child(1).text());
      }
    }
    return values;
  }
}
