package dev.swarm.worker.network;

import static dev.swarm.worker.network.NetlinkRequest.NLM_F_CREATE;

import dev.swarm.core.network.kernel.BalancingRule;
import dev.swarm.core.network.kernel.BalancingRule.Target;
import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.view.Ipv4;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Encodes the nftables changes that a task causes as one atomic netlink batch: it refills load
 * balancers' chains, and changes sets of addresses. The result is the same as with {@code nft}, so
 * each can replace the other's rules. The constants are from linux/netfilter/nf_tables.h.
 */
final class NftTransaction {
  /** Keeps each attribute's length within its 16 bits. Enough for about 2,000 backends. */
  private static final int BYTES_MAX = 0xffff;

  private static final Pattern ADDRESS_KEY =
      Pattern.compile(
          "%1$s( \\. %1$s| \\. (tcp|udp|sctp) \\. \\d+)?".formatted("\\d+(\\.\\d+){3}"));

  /** The kernel completes this name. Within a batch, an ID identifies the map. */
  private static final String ANONYMOUS_MAP = "__map%d";

  private static final int NFNL_SUBSYS_NFTABLES = 10;
  private static final int NFNL_MSG_BATCH_BEGIN = 16;
  private static final int NFNL_MSG_BATCH_END = 17;
  private static final int NFPROTO_IPV4 = 2;
  private static final int NLM_F_APPEND = 0x800;
  private static final int NFT_REG_1 = 1;
  private static final int NFT_REG_2 = 2;
  private static final int NFT_REG32_01 = 9;
  private static final int NFT_MSG_NEWRULE = 6;
  private static final int NFT_MSG_DELRULE = 8;
  private static final int NFT_MSG_NEWSET = 9;
  private static final int NFT_MSG_NEWSETELEM = 12;
  private static final int NFT_MSG_DELSETELEM = 14;
  private static final int NFTA_LIST_ELEM = 1;
  private static final int NFTA_RULE_EXPRESSIONS = 4;
  private static final int NFTA_RULE_USERDATA = 7;
  private static final int NFT_SET_ANONYMOUS = 1;
  private static final int NFT_SET_CONSTANT = 2;
  private static final int NFT_SET_MAP = 8;
  private static final int NFTA_SET_DESC_SIZE = 1;
  private static final int NFTA_SET_FLAGS = 3;
  private static final int NFTA_SET_KEY_TYPE = 4;
  private static final int NFTA_SET_KEY_LEN = 5;
  private static final int NFTA_SET_DATA_TYPE = 6;
  private static final int NFTA_SET_DATA_LEN = 7;
  private static final int NFTA_SET_DESC = 9;
  private static final int NFTA_SET_ID = 10;
  private static final int NFTA_SET_USERDATA = 13;
  private static final int NFTA_SET_ELEM_KEY = 1;
  private static final int NFTA_SET_ELEM_DATA = 2;
  private static final int NFTA_SET_ELEM_LIST_ELEMENTS = 3;
  private static final int NFTA_SET_ELEM_LIST_SET_ID = 4;
  private static final int NFTA_DATA_VALUE = 1;
  private static final int NFTA_EXPR_NAME = 1;
  private static final int NFTA_EXPR_DATA = 2;
  private static final int NFTA_IMMEDIATE_DREG = 1;
  private static final int NFTA_IMMEDIATE_DATA = 2;
  private static final int NFT_CMP_EQ = 0;
  private static final int NFTA_CMP_SREG = 1;
  private static final int NFTA_CMP_OP = 2;
  private static final int NFTA_CMP_DATA = 3;
  private static final int NFTA_LOOKUP_SET = 1;
  private static final int NFTA_LOOKUP_SREG = 2;
  private static final int NFTA_LOOKUP_DREG = 3;
  private static final int NFTA_LOOKUP_SET_ID = 4;
  private static final int NFT_META_L4PROTO = 16;
  private static final int NFTA_META_DREG = 1;
  private static final int NFTA_META_KEY = 2;
  private static final int NFT_NAT_DNAT = 1;
  private static final int NFTA_NAT_TYPE = 1;
  private static final int NFTA_NAT_FAMILY = 2;
  private static final int NFTA_NAT_REG_ADDR_MIN = 3;
  private static final int NFTA_NAT_REG_PROTO_MIN = 5;
  private static final int NFTA_NG_DREG = 1;
  private static final int NFTA_NG_MODULUS = 2;
  private static final int NFTA_NG_TYPE = 3;
  private static final int NFT_NG_RANDOM = 1;

  // The kernel only stores these values. nft needs them to list a rule.
  private static final int TYPE_INTEGER = 4;
  private static final int TYPE_ADDRESS = 7;
  private static final int TYPE_ADDRESS_AND_PORT = TYPE_ADDRESS << 6 | 13;
  private static final byte USERDATA_COMMENT = 0;
  private static final byte USERDATA_KEY_BYTE_ORDER = 0;
  private static final int HOST_BYTE_ORDER = 1;

  private final NetlinkRequest request = new NetlinkRequest(BYTES_MAX);
  private int mapId;

  private NftTransaction() {}

  /** Returns the request, or empty if a command is of another kind or the batch is too large. */
  static Optional<byte[]> encode(List<KernelCommand> commands) {
    return new NftTransaction().batch(commands);
  }

  private Optional<byte[]> batch(List<KernelCommand> commands) {
    try {
      request.netfilterMessage(NFNL_MSG_BATCH_BEGIN, 0, 0, NFNL_SUBSYS_NFTABLES);
      for (KernelCommand command : commands) {
        if (!(command instanceof KernelCommand.Nft nft
            && nft.table().equals(KernelNames.TABLE)
            && encode(nft))) {
          return Optional.empty();
        }
      }
      // The kernel reports every failure, also of the commit, before it answers the last command.
      request.acknowledge();
      request.netfilterMessage(NFNL_MSG_BATCH_END, 0, 0, NFNL_SUBSYS_NFTABLES);
      return Optional.of(request.take());
    } catch (BufferOverflowException tooLarge) {
      return Optional.empty();
    }
  }

  private boolean encode(KernelCommand.Nft command) {
    return switch (command) {
      case KernelCommand.FlushChain flush -> {
        message(NFT_MSG_DELRULE, 0, flush.chain());
        yield true;
      }
      case KernelCommand.AddBalancingRule add -> {
        addRule(add.chain(), add.rule());
        yield true;
      }
      case KernelCommand.AddElement add ->
          add.value().isEmpty() && element(NFT_MSG_NEWSETELEM, NLM_F_CREATE, add.set(), add.key());
      case KernelCommand.DeleteElement delete ->
          element(NFT_MSG_DELSETELEM, 0, delete.set(), delete.key());
      case KernelCommand.Nft other -> false;
    };
  }

  private boolean element(int type, int flags, String set, String key) {
    if (!ADDRESS_KEY.matcher(key).matches()) {
      return false;
    }
    message(type, flags, set);
    request.nested(
        NFTA_SET_ELEM_LIST_ELEMENTS,
        () -> request.nested(NFTA_LIST_ELEM, () -> data(NFTA_SET_ELEM_KEY, value(key))));
    return true;
  }

  private void addRule(String chain, BalancingRule rule) {
    boolean ports = rule.protocol().isPresent();
    if (rule.targets().size() > 1) {
      addMap(rule.targets(), ports);
    }
    message(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, chain);
    request.nested(
        NFTA_RULE_EXPRESSIONS,
        () -> {
          rule.protocol().ifPresent(protocol -> matchProtocol(protocol.word()));
          if (rule.targets().size() > 1) {
            loadRandomTarget(rule.targets().size());
            // The port follows the address within the first register.
            dnat(ports, NFT_REG32_01);
          } else {
            loadTarget(rule.targets().getFirst(), ports);
            dnat(ports, NFT_REG_2);
          }
        });
    byte[] comment = (rule.fingerprint() + '\0').getBytes(StandardCharsets.US_ASCII);
    request.attribute(
        NFTA_RULE_USERDATA,
        () -> request.struct().put(USERDATA_COMMENT).put((byte) comment.length).put(comment));
  }

  private void addMap(List<Target> targets, boolean ports) {
    mapId++;
    message(NFT_MSG_NEWSET, NLM_F_CREATE, ANONYMOUS_MAP);
    request.bigEndian(NFTA_SET_ID, mapId);
    request.bigEndian(NFTA_SET_FLAGS, NFT_SET_ANONYMOUS | NFT_SET_CONSTANT | NFT_SET_MAP);
    request.bigEndian(NFTA_SET_KEY_TYPE, TYPE_INTEGER);
    request.bigEndian(NFTA_SET_KEY_LEN, Integer.BYTES);
    request.bigEndian(NFTA_SET_DATA_TYPE, ports ? TYPE_ADDRESS_AND_PORT : TYPE_ADDRESS);
    request.bigEndian(NFTA_SET_DATA_LEN, value(targets.getFirst(), ports).length);
    request.nested(NFTA_SET_DESC, () -> request.bigEndian(NFTA_SET_DESC_SIZE, targets.size()));
    request.attribute(
        NFTA_SET_USERDATA,
        () ->
            request
                .struct()
                .put(USERDATA_KEY_BYTE_ORDER)
                .put((byte) Integer.BYTES)
                .putInt(HOST_BYTE_ORDER));
    message(NFT_MSG_NEWSETELEM, NLM_F_CREATE, ANONYMOUS_MAP);
    request.bigEndian(NFTA_SET_ELEM_LIST_SET_ID, mapId);
    request.nested(
        NFTA_SET_ELEM_LIST_ELEMENTS,
        () -> {
          for (int i = 0; i < targets.size(); i++) {
            mapElement(i, value(targets.get(i), ports));
          }
        });
  }

  private void mapElement(int index, byte[] target) {
    request.nested(
        NFTA_LIST_ELEM,
        () -> {
          request.nested(NFTA_SET_ELEM_KEY, () -> request.number(NFTA_DATA_VALUE, index));
          data(NFTA_SET_ELEM_DATA, target);
        });
  }

  private void matchProtocol(String protocol) {
    expression(
        "meta",
        () -> {
          request.bigEndian(NFTA_META_KEY, NFT_META_L4PROTO);
          request.bigEndian(NFTA_META_DREG, NFT_REG_1);
        });
    expression(
        "cmp",
        () -> {
          request.bigEndian(NFTA_CMP_SREG, NFT_REG_1);
          request.bigEndian(NFTA_CMP_OP, NFT_CMP_EQ);
          data(NFTA_CMP_DATA, field(protocol));
        });
  }

  private void loadRandomTarget(int targets) {
    expression(
        "numgen",
        () -> {
          request.bigEndian(NFTA_NG_DREG, NFT_REG_1);
          request.bigEndian(NFTA_NG_MODULUS, targets);
          request.bigEndian(NFTA_NG_TYPE, NFT_NG_RANDOM);
        });
    expression(
        "lookup",
        () -> {
          request.text(NFTA_LOOKUP_SET, ANONYMOUS_MAP);
          request.bigEndian(NFTA_LOOKUP_SET_ID, mapId);
          request.bigEndian(NFTA_LOOKUP_SREG, NFT_REG_1);
          request.bigEndian(NFTA_LOOKUP_DREG, NFT_REG_1);
        });
  }

  private void loadTarget(Target target, boolean ports) {
    load(NFT_REG_1, target.address().bytes());
    if (ports) {
      load(NFT_REG_2, port(target.port()));
    }
  }

  private void load(int register, byte[] field) {
    expression(
        "immediate",
        () -> {
          request.bigEndian(NFTA_IMMEDIATE_DREG, register);
          data(NFTA_IMMEDIATE_DATA, field);
        });
  }

  private void dnat(boolean ports, int portRegister) {
    expression(
        "nat",
        () -> {
          request.bigEndian(NFTA_NAT_TYPE, NFT_NAT_DNAT);
          request.bigEndian(NFTA_NAT_FAMILY, NFPROTO_IPV4);
          request.bigEndian(NFTA_NAT_REG_ADDR_MIN, NFT_REG_1);
          if (ports) {
            request.bigEndian(NFTA_NAT_REG_PROTO_MIN, portRegister);
          }
        });
  }

  private void expression(String name, Runnable attributes) {
    request.nested(
        NFTA_LIST_ELEM,
        () -> {
          request.text(NFTA_EXPR_NAME, name);
          request.nested(NFTA_EXPR_DATA, attributes);
        });
  }

  /** Begins a message. Its first attribute names the table, and its second the chain or set. */
  private void message(int type, int flags, String name) {
    request.netfilterMessage(NFNL_SUBSYS_NFTABLES << 8 | type, flags, NFPROTO_IPV4, 0);
    request.text(1, KernelNames.TABLE);
    request.text(2, name);
  }

  private void data(int type, byte[] value) {
    request.nested(type, () -> request.attribute(NFTA_DATA_VALUE, value));
  }

  /** Encodes an address, or a concatenation, whose fields take four bytes each. */
  private static byte[] value(String text) {
    String[] fields = text.replace(" . ", " ").split(" ", -1);
    ByteBuffer value = ByteBuffer.allocate(fields.length * Integer.BYTES);
    for (int i = 0; i < fields.length; i++) {
      value.put(i * Integer.BYTES, field(fields[i]));
    }
    return value.array();
  }

  private static byte[] value(Target target, boolean ports) {
    byte[] address = target.address().bytes();
    return ports
        ? ByteBuffer.allocate(2 * Integer.BYTES).put(address).put(port(target.port())).array()
        : address;
  }

  private static byte[] port(int port) {
    return ByteBuffer.allocate(Short.BYTES).putShort((short) port).array();
  }

  /** Encodes a protocol, an address or a port. */
  private static byte[] field(String text) {
    return switch (text) {
      case "tcp" -> new byte[] {6};
      case "udp" -> new byte[] {17};
      case "sctp" -> new byte[] {(byte) 132};
      case String address when address.contains(".") -> Ipv4.of(address).bytes();
      case String port -> port(Integer.parseInt(port));
    };
  }
}
