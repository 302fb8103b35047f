// A Windows program that stands in for ssh or docker. The C runtime splits its command line, as it
// does for the real programs. The test's StandInServer then runs the arguments on Linux.
//
// Sent: the number of arguments, each argument's length and UTF-8 bytes, and then standard input.
// Received: frames of a type and a number. Types 1 and 2 have that many bytes for standard output
// and standard error. Type 0 has the exit code. Numbers are 32 bits wide, in network byte order.
#include <stdlib.h>
#include <winsock2.h>
#include <windows.h>

enum { BUFFER_BYTES = 65536, LOST = 255 };

static SOCKET server;

static void send_number(u_long number) {
  u_long bytes = htonl(number);
  send(server, (char *)&bytes, sizeof bytes, 0);
}

static void receive(char *into, int length) {
  for (int count; length > 0; into += count, length -= count) {
    count = recv(server, into, length, 0);
    if (count <= 0) {
      ExitProcess(LOST);
    }
  }
}

static u_long receive_number(void) {
  u_long bytes;
  receive((char *)&bytes, sizeof bytes);
  return ntohl(bytes);
}

static DWORD WINAPI send_input(void *input) {
  static char buffer[BUFFER_BYTES];
  DWORD count;
  while (ReadFile(input, buffer, sizeof buffer, &count, NULL) && count > 0) {
    send(server, buffer, (int)count, 0);
  }
  shutdown(server, SD_SEND);
  return 0;
}

int wmain(int count, wchar_t **arguments) {
  static char buffer[BUFFER_BYTES];
  WSADATA library;
  WSAStartup(MAKEWORD(2, 2), &library);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  server = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(server, (struct sockaddr *)&address, sizeof address) != 0) {
    return LOST;
  }
  send_number(count);
  for (int i = 0; i < count; i++) {
    int length =
        WideCharToMultiByte(CP_UTF8, 0, arguments[i], -1, buffer, sizeof buffer, NULL, NULL) - 1;
    send_number(length);
    send(server, buffer, length, 0);
  }
  CreateThread(NULL, 0, send_input, GetStdHandle(STD_INPUT_HANDLE), 0, NULL);
  for (u_long type = receive_number(); type != 0; type = receive_number()) {
    DWORD length = receive_number();
    receive(buffer, (int)length);
    HANDLE output = GetStdHandle(type == 1 ? STD_OUTPUT_HANDLE : STD_ERROR_HANDLE);
    WriteFile(output, buffer, length, &length, NULL);
  }
  ExitProcess(receive_number());
}
