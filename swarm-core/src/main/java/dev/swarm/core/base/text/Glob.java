package dev.swarm.core.base.text;

/** Matches names against patterns in which {@code *} is any text and {@code ?} any character. */
public final class Glob {
  private Glob() {}

  // A regular expression could take exponential time on a pattern with many stars.
  public static boolean matches(String glob, String name) {
    int inGlob = 0;
    int inName = 0;
    int star = -1;
    int starEnd = 0;
    while (inName < name.length()) {
      char wanted = inGlob < glob.length() ? glob.charAt(inGlob) : 0;
      if (wanted == '*') {
        star = inGlob++;
        starEnd = inName;
      } else if (wanted == '?' || wanted == name.charAt(inName)) {
        inGlob++;
        inName++;
      } else if (star >= 0) {
        inGlob = star + 1;
        inName = ++starEnd;
      } else {
        return false;
      }
    }
    while (inGlob < glob.length() && glob.charAt(inGlob) == '*') {
      inGlob++;
    }
    return inGlob >= glob.length();
  }
}
