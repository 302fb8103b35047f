package dev.swarm.core.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressScopeTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "127.0.0.1",
        "169.254.3.4",
        "10.1.2.3",
        "172.31.255.1",
        "192.168.0.1",
        "100.64.0.1",
        "100.127.255.254",
        "::1",
        "fe80::1%eth0",
        "fd7a:115c:a1e0::1",
        "::ffff:10.0.0.1"
      })
  void loopbackLinkLocalAndPrivateAddressesAreNotPublic(String ip) {
    assertTrue(AddressScope.isPrivate(ip));
    assertFalse(AddressScope.isPublic(ip));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "203.0.113.1",
        "172.32.0.1",
        "100.63.255.255",
        "100.128.0.1",
        "253.0.0.1",
        "2001:db8::1",
        "2001:db8::1%eth0",
        "6440::1"
      })
  void everyOtherAddressIsPublic(String ip) {
    assertTrue(AddressScope.isPublic(ip));
    assertFalse(AddressScope.isPrivate(ip));
  }
}
