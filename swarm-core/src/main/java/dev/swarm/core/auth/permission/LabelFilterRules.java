package dev.swarm.core.auth.permission;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import java.util.List;

/**
 * Denies a filter by a label value that {@link ResponseFilter} hides, because the result would show
 * whether the user has guessed that value. A filter by the label's key alone is allowed.
 */
record LabelFilterRules(Principal user) {
  /** Checks a request of any type. Each map in a list request's filters selects labels. */
  void require(Message request) throws RejectedException {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName("filters");
    if (field == null || !(request.getField(field) instanceof Message filters)) {
      return;
    }
    for (FieldDescriptor filter : filters.getDescriptorForType().getFields()) {
      if (filter.isMapField()) {
        for (Object entry : (List<?>) filters.getField(filter)) {
          MapEntry<?, ?> label = (MapEntry<?, ?>) entry;
          require(label.getKey().toString(), label.getValue().toString());
        }
      }
    }
  }

  void require(String key, String value) throws RejectedException {
    if (RouteOption.isHeaderLabel(key) && !value.isEmpty()) {
      throw Scope.denial(
          user, "filter by the value of a route's header: filter by the label's key alone");
    }
  }
}
